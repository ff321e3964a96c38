# For a while, followers cannot open connections to the leader's Raft port.
seed: 1
load: {persistent_clients: 6, operations_per_second: 20}
plan:
  - {at: 12s, for: 10s, fault: {kind: cut, sides: [[followers], [leader]], half_open: true, rejects: true, port: 7848}}
