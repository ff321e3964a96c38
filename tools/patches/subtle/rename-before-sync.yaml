seed: 4
cluster: {disk: strict}
plan:
  - {at: 15s, fault: {kind: kill, on: [leader]}}
  - {at: 15s, fault: {kind: crash-after-call, on: [follower], call: rename, delay: 5s}}
  - {at: 22s, fault: {kind: restart, on: [victims]}}
  - {at: 30s, fault: {kind: kill, on: [leader]}}
  - {at: 30s, fault: {kind: crash-after-call, on: [follower], call: rename, delay: 5s}}
  - {at: 37s, fault: {kind: restart, on: [victims]}}
  - {at: 45s, fault: {kind: kill, on: [leader]}}
  - {at: 45s, fault: {kind: crash-after-call, on: [follower], call: rename, delay: 5s}}
  - {at: 52s, fault: {kind: restart, on: [victims]}}
