# A node with gRPC clients is cut off from its peers for less than three minutes.
seed: 1
load: {ephemeral_clients: 6, protocol: grpc, operations_per_second: 0, leaving: 0}
plan:
  - {at: 15s, for: 50s, fault: {kind: isolate, on: [n3]}}
objectives: {live_missing: 10s}
