cluster: {nodes: 3}
load: {ephemeral_clients: 12, subscribers: 3, protocol: grpc, operations_per_second: 0,
  silences: [{client: 1, from: 30s}]}
plan:
  - {at: 30s, fault: {kind: crash, on: ["node-of:e1"]}}
objectives: {dead_listed: 60s, live_missing: 0s}
