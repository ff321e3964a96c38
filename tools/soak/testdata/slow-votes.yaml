seed: 1
plan:
  - {at: 10s, fault: {kind: slow-disk, on: [all], delay: 208ms}}
  - {at: 24s, fault: {kind: kill, on: [leader]}}
