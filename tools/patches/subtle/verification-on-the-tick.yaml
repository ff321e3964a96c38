seed: 1
load: {ephemeral_clients: 6, operations_per_second: 0, observe_interval: 2s}
plan:
  - {at: 22s, fault: {kind: clock-jump, on: [n2], offset: -1h}}
lasts: 260s
bounds: {min_operations: 0}
