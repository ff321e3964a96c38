name: list-after-backoff
claim: A correct registry keeps its promises.
seed: 266160
profiles: [nacos1]
cluster:
  nodes: 3
  zones:
    - {name: east, nodes: [1, 3]}
    - {name: west, nodes: [2]}
  zone_delay: 1ms
  disk: ext4
load:
  ephemeral_clients: 21
  persistent_clients: 1
  ephemeral_services: 2
  persistent_services: 1
  subscribers: 1
  operations_per_second: 7.1
  read_share: 0.7
  read_modes: [local]
  timeout: 2.9s
  heartbeat_interval: 2s
  observe_interval: 1s
  warm_up: 8s
  stop: 51.5s
  rewrite_all: true
  silences:
    - {client: 9, from: 12s, for: 26.5s}
    - {client: 3, from: 28.6s, for: 7.2s}
    - {client: 17, from: 38.4s}
plan:
  - {at: 10.4s, fault: {kind: terminate, on: [all]}}
  - {at: 31.4s, fault: {kind: restart, on: [victims]}}
  - {at: 38.6s, fault: {kind: clock-freeze, on: ['node:3']}}
  - {at: 38.9s, fault: {kind: delay, on: ['node:3'], optional: true, delay: 19ms, site: nodes/registry}}
  - {at: 40.2s, fault: {kind: clock-freeze, on: ['node:2', 'node:3'], optional: true}}
  - {at: 40.7s, within: 2.1s, fault: {kind: clock-reset, on: [victims]}}
lasts: 1m37s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  expiry: holds
  kept: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  pushed: holds
  running: holds
  scoped: holds
  unblocked: holds
