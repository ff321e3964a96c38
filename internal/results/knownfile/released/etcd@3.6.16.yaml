- name: etcd#rejoin
  reason: Raft streams have no read timeout, so a member rejoins only when TCP retransmits. Fixed in 3.6.18.
  kind: late
  properties: [durable, converged, no-loss, no-ghost, kept, spread, expiry, as-written, available]
  since: {faults: [isolate, partition, cut, clogged-link], at_least: 25s}
  at_most: 2m
- name: etcd#rejoin-after-the-run
  reason: The same bug as etcd#rejoin, after a cut so long that the run ends first.
  kind: stuck
  properties: [durable, converged, no-loss, no-ghost, kept, spread, expiry, as-written, available]
  since: {faults: [isolate, partition, cut, clogged-link], at_least: 50s}
  max_nodes: 2
