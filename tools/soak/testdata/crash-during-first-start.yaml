# The first leader crashes as soon as it is elected.
seed: 643192
profiles: [nacos2]
cluster:
  nodes: 3
  disk: strict
load:
  persistent_clients: 15
  persistent_services: 2
  protocol: grpc
  operations_per_second: 1.8
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 6.7s
  heartbeat_interval: 5s
  observe_interval: 1s
  prefix: trial-
plan:
  - {at: 1.2s, fault: {kind: torn-crash, on: ['node:2'], optional: true}}
  - {at: 6.5s, fault: {kind: restart, on: [victims]}}
lasts: 1m2s
expect:
  as-written: holds
  available: holds
  durable: holds
  linearizable: holds
  one-leader: holds
  running: holds
  scoped: holds
  unblocked: holds
