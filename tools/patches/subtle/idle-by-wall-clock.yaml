seed: 1
load:
  protocol: grpc
  ephemeral_clients: 6
  silences: [{client: e1, from: 20s}]
plan:
  - {at: 25s, fault: {kind: clock-jump, on: [all], offset: -1h}}
lasts: 120s
