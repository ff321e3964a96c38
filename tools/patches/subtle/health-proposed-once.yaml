# A server dies while Raft has no majority.
seed: 1
load: {persistent_clients: 2, operations_per_second: 5, servers: 2, outages: [{server: v1, from: 22s}]}
plan:
  - {at: 20s, for: 12s, fault: {kind: isolate, on: [all], port: 7848}}
