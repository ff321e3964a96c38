seed: 1
plan:
  - {at: 15s, fault: {kind: add-node, on: [n4]}}
