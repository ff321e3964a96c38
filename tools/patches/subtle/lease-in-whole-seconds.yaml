seed: 1
load: {ephemeral_clients: 8, subscribers: 6}
plan:
  - {at: 21s, fault: {kind: clock-jump, on: [all], offset: 10m}}
  - {at: 43s, fault: {kind: clock-jump, on: [all], offset: 10m}}
  - {at: 65s, fault: {kind: clock-jump, on: [all], offset: 10m}}
