# A node is taken off the member list and put back; then clients die.
seed: 1
load:
  ephemeral_clients: 6
  operations_per_second: 2
  silences: [{client: e1, from: 50s}, {client: e2, from: 50s}, {client: e3, from: 50s}]
plan:
  - {at: 12s, for: 8s, fault: {kind: unlist-node, on: [n3]}}
