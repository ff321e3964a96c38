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
  # Each directed link has a table, so an undo ends no other cut. The rules name the ports between nodes, because
  # clients connect from the address of n1. The second stops the answers on the connections that the peer has opened.
  isolate: &cut
    run: [nft, table ip, &table "muster-{host}-{peer_host}-{action}",
      "{ chain DROP { drop; }; chain REJECT { tcp flags & rst == 0 reject with tcp reset; };",
      "chain cut { type filter hook output priority 0;",
      ip saddr, "{host}", ip daddr, "{peer_host}", "tcp dport { 7848, 9849 } jump", "{action}", ";",
      ip saddr, "{host}", ip daddr, "{peer_host}", "tcp sport { 7848, 9849 } jump", "{action}", "; }; }"]
    undo: [nft, add table ip, *table, ";", delete table ip, *table]
  partition: *cut
  cut: *cut
