# Cuts the links between the three nodes of muster up. It needs root and nftables, and its rules match only loopback
# addresses. To leave the host's firewall alone, work in a shell from: unshare -n sh -c 'ip link set lo up; exec sh'
#
#   muster live leader-isolated --target 127.0.0.1:8848,127.0.0.2:8848,127.0.0.3:8848 --dry-run \
#     --commands examples/commands/up.yaml
nodes:
  - {address: "127.0.0.1:8848"}
  - {address: "127.0.0.2:8848"}
  - {address: "127.0.0.3:8848"}
faults:
  # The rule names the ports between nodes, because clients connect from the address of n1.
  isolate: &cut
    run:
      - nft
      - add table ip muster; add chain ip muster cut { type filter hook output priority 0; }; add rule ip muster cut
      - tcp dport { 7848, 9849 } ip saddr
      - "{host}"
      - ip daddr
      - "{peer_host}"
      - drop
    undo: [nft, add table ip muster; delete table ip muster]
  partition: *cut
  cut: *cut
