plan:
  - {at: 15s, fault: {kind: add-node, on: [n4]}}
  - {at: 50s, for: 75s, fault: {kind: crash, on: [n4]}}
