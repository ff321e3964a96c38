# A gRPC client's machine dies, and the nodes' clocks are then set back.
seed: 1
load: {ephemeral_clients: 3, protocol: grpc, operations_per_second: 3, silences: [{client: e1, from: 15s}]}
plan:
  - {at: 18s, fault: {kind: clock-jump, on: [all], offset: -10m}}
