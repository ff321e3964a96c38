seed: 1
load:
  ephemeral_clients: 4
  persistent_clients: 4
  read_share: 1
  steady_calls: {interval: 0s}
  stop: 95s
lasts: 100s
expect: {available: holds}
plan:
  - {at: 30s, fault: {kind: add-node, on: [n4]}}
