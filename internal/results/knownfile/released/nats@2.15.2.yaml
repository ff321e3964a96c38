- name: nats#catch-up
  reason: A former leader discards one uncommitted entry about every 2 s, and serves old values until it is done.
  kind: late
  properties: [durable, converged, no-loss, kept, spread, expiry, as-written, available]
  after: [isolate, partition, cut, clogged-link]
  at_most: 4m
- name: nats#log-folder
  reason: A server does not sync the name of a new file of its Raft log, so a power cut can lose acknowledged writes.
  kind: wrong
  properties: [durable, converged, no-loss, as-written]
  since: {faults: [crash, torn-crash]}
  disk: strict
- name: nats#log-folder/stays
  reason: The same bug as nats#log-folder. A replica keeps what the others have lost, or lacks what they have.
  kind: stuck
  properties: [durable, converged, no-loss, as-written]
  since: {faults: [crash, torn-crash]}
  disk: strict
