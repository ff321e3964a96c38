name: wiped
claim: Writes survive the loss of the only disk, which cannot be.
profiles: [nacos2]
cluster: {nodes: 1}
load: {persistent_clients: 2, persistent_services: 1, operations_per_second: 4, read_share: 0.5,
  read_modes: [linearizable], timeout: 3s, beat_interval: 5s, observe_interval: 2s, warm_up: 3s, stop: 6s}
plan:
  - {at: 4s, fault: {kind: pause, on: [leader]}}
  - {at: 5s, fault: {kind: resume, on: [all]}}
  - {at: 7s, fault: {kind: wipe-disk, on: [leader]}}
  - {at: 8s, fault: {kind: restart, on: [all]}}
lasts: 30s
expect: {durable: holds}
