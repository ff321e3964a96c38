seed: 2
cluster: {disk: strict, arguments: [--segment-bytes=8192]}
plan:
  - {at: 30s, fault: {kind: crash, on: [all]}}
  - {at: 35s, fault: {kind: restart, on: [all]}}
