seed: 1
load:
  protocol: grpc
  ephemeral_clients: 6
  silences: [{client: e1, from: 70s}]
plan:
  - {at: 15s, fault: {kind: partition, sides: [[all], [clients]], rejects: true}}
  - {at: 15s, fault: {kind: reset-connections, sides: [[all], [clients]]}}
  - {at: 45s, fault: {kind: heal}}
lasts: 140s
