name: poll-at-dead-node
claim: A correct registry keeps its promises.
seed: 86357
profiles: [nacos1]
cluster:
  nodes: 3
load:
  ephemeral_clients: 14
  persistent_clients: 9
  ephemeral_services: 1
  persistent_services: 2
  subscribers: 6
  operations_per_second: 15
  read_share: 0.2
  timeout: 6s
  heartbeat_interval: 7s
  observe_interval: 1.5s
  stop: 55.8s
  rewrite_all: true
  leaving: 1
  silences:
    - {client: 1, from: 8.6s, hang_up: true}
plan:
  - {at: 15.2s, fault: {kind: pause, on: ['node-of:e13']}}
  - {at: 17.6s, within: 2.1s, fault: {kind: resume, on: [victims]}}
  - {at: 21.7s, fault: {kind: torn-crash, on: ['node:1'], optional: true}}
lasts: 1m25s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  kept: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  pushed: holds
  running: holds
  scoped: holds
