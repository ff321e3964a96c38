# Entries that stored runs have recorded. Searches now avoid the triggers of these bugs instead.
- name: etcd#snapshot-rename
  reason: A member does not sync the rename of a received database, so a power cut can bring the old one back.
  kind: wrong
  properties: [linearizable, durable, converged, no-loss, no-ghost, as-written]
  symptoms: [lost-write, stale-read, missing-instance, dead-instance]
  since: {faults: [crash, torn-crash], within: 2m, shown_by: targets}
  logged: applying snapshot
  max_nodes: 1
  disk: strict
- name: etcd#rejoin
  reason: Raft streams have no read timeout, so a member rejoins only when TCP retransmits.
  kind: late
  properties: [durable, converged, no-loss, no-ghost, kept, spread, expiry, as-written, available]
  symptoms: [stale-read, missing-instance, dead-instance, disagreement, outage]
  since: {faults: [isolate, partition, cut, clogged-link], at_least: 25s, within: 2m, shown_by: targets}
  at_most: 2m
- name: etcd#rejoin/majority
  reason: The same bug as etcd#rejoin, if the others need that member for a majority.
  kind: late
  properties: [no-ghost, expiry, available]
  symptoms: [dead-instance, outage]
  since: {faults: [isolate, partition, cut, clogged-link], at_least: 25s, within: 30s, shown_by: dependents}
  at_most: 2m
- name: nats#log-folder
  reason: A server does not sync the name of a new file of its Raft log, so a power cut can lose acknowledged writes.
  kind: wrong
  properties: [durable, converged, no-loss, no-ghost, as-written]
  symptoms: [lost-write, stale-read, missing-instance, dead-instance]
  since: {faults: [crash, torn-crash], within: 2m, lost: /_js_/S-*.blk vanished}
  disk: strict
- name: consul#agent-files
  reason: An agent does not sync the folder of its services, so a power cut can bring an earlier registration back.
  kind: wrong
  properties: [no-ghost, as-written]
  symptoms: [lost-write, stale-read, dead-instance]
  since: {faults: [crash, torn-crash], within: 3m, lost: /services/}
  disk: strict
