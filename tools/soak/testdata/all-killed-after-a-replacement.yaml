# A client dies together with all members. The node that was replaced earlier has no copy to offer.
seed: 1
cluster: {nodes: 3, spares: 1}
load:
  ephemeral_clients: 6
  operations_per_second: 1
  observe_interval: 1s
  silences: [{client: 1, from: 60s}, {client: 2, from: 60s}, {client: 3, from: 60s}]
plan:
  - {at: 12s, fault: {kind: replace-node, sides: [[n1], [n4]]}}
  - {at: 60s, fault: {kind: kill, on: [all]}}
  - {at: 61s, fault: {kind: restart, on: [victims]}}
