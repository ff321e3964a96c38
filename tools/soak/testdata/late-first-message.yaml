name: soak-7103-0761
claim: A correct registry keeps its promises.
# n1's first sync to the restarted n2 is held up for 2 s, and its client deregisters meanwhile.
seed: 975646
profiles: [nacos1]
cluster:
  nodes: 2
  disk: strict
load:
  ephemeral_clients: 3
  persistent_clients: 3
  ephemeral_services: 1
  persistent_services: 2
  protocol: http
  operations_per_second: 2.3
  read_share: 0.5
  timeout: 660ms
  heartbeat_interval: 5s
  observe_interval: 2s
  failover_probe: 400ms
  warm_up: 8s
  stop: 48.7s
  roll_calls: [{from: 1m13s, wait: 7s}]
  rewrite_all: true
plan:
  - {at: 10s, fault: {kind: fail-send, on: ['node-of:e2'], optional: true, call: send}}
  - {at: 23s, within: 2.5s, fault: {kind: heal}}
  - {at: 29.8s, fault: {kind: clock-offset, on: ['node:2'], offset: -39s}}
  - {at: 33.8s, within: 2.5s, fault: {kind: clock-reset, on: [victims]}}
  - {at: 43.8s, within: 1.1s, fault: {kind: torn-crash, on: ['node:2'], optional: true}}
  - {at: 45.6s, fault: {kind: zone, on: ['node:1'], optional: true, period: 7.5s}}
  - {at: 46.8s, within: 2.1s, fault: {kind: restart, on: [victims]}}
  - {at: 52s, fault: {kind: heal}}
lasts: 1m33s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  kept: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  running: holds
  scoped: holds
  unblocked: holds
