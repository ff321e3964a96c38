# Cuts the links between the three nodes of muster up --system. Replace 7000 with the first of your ports. It needs root
# and nftables, and its rules match only loopback addresses. To leave the host's firewall alone, build once, and then
# work in a shell from: unshare -n sh -c 'ip link set lo up; exec sh'
#
#   muster live leader-isolated --system system.yaml --target 127.0.2.1:7000,127.0.2.2:7000,127.0.2.3:7000 --dry-run \
#     --commands examples/commands/up-system.yaml
nodes: # each name is the node's group, because all nodes and clients may connect from one address
  - {address: "127.0.2.1:7000", name: "61001"}
  - {address: "127.0.2.2:7000", name: "61002"}
  - {address: "127.0.2.3:7000", name: "61003"}
faults:
  # Each directed link has a table, so an undo ends no other cut. A closed socket has no group, and would deliver what
  # it still holds, so the rules mark the connection. They stop it in both directions, and cannot make a one-way cut.
  isolate: &cut
    run: [nft, table ip, &table "muster-{host}-{peer_host}", "{ chain cut { type filter hook output priority 0;",
      meta skgid, "{node}", ip daddr, "{peer_host}", ct mark set, "{node}", ";",
      ct mark, "{node}", ct original ip daddr, "{peer_host}", "drop;",
      ct mark, "{node}", ip daddr, "{peer_host}", "drop; }; }"]
    undo: [nft, add table ip, *table, ";", delete table ip, *table]
  partition: *cut
