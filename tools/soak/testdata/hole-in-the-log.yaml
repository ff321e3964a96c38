name: hole-in-the-log
claim: A correct registry keeps its promises.
seed: 533805
profiles: [nacos2]
cluster:
  nodes: 3
  disk: strict
load:
  persistent_clients: 29
  persistent_services: 2
  protocol: grpc
  operations_per_second: 10
  read_modes: [linearizable]
  timeout: 7.1s
  heartbeat_interval: 10s
  observe_interval: 5s
  warm_up: 2s
  stop: 52.2s
  servers: 4
  servers_also_in: second
  outages:
    - {server: 1, from: 15s}
    - {server: 2, from: 11.7s, for: 6.4s}
    - {server: 4, from: 16.3s}
plan:
  - {at: 8.4s, fault: {kind: lying-disk, on: ['node:1'], optional: true}}
  - {at: 10.4s, fault: {kind: crash, on: ['node:1'], optional: true}}
  - {at: 13.9s, fault: {kind: restart, on: [victims]}}
  - {at: 13.9s, fault: {kind: disk-repair, on: [victims]}}
lasts: 1m16s
expect:
  exercised: holds
  running: holds
  scoped: holds
