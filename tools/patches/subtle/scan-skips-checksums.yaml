seed: 2
plan:
  - {at: 15s, fault: {kind: torn-crash, on: [leader]}}
  - {at: 20s, fault: {kind: restart, on: [victims]}}
  - {at: 25s, fault: {kind: torn-crash, on: [leader]}}
  - {at: 30s, fault: {kind: restart, on: [victims]}}
  - {at: 35s, fault: {kind: torn-crash, on: [leader]}}
  - {at: 40s, fault: {kind: restart, on: [victims]}}
  - {at: 45s, fault: {kind: torn-crash, on: [leader]}}
  - {at: 50s, fault: {kind: restart, on: [victims]}}
