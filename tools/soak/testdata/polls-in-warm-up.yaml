name: soak-6740-0022
claim: A correct registry keeps its promises.
# Many subscribers poll during the warm-up already. Those whose polls fail there back off for 40 s.
seed: 607420
profiles: [nacos2]
cluster:
  nodes: 3
load:
  ephemeral_clients: 64
  persistent_clients: 14
  ephemeral_services: 4
  persistent_services: 11
  protocol: http
  subscribers: 23
  operations_per_second: 22
  read_share: 0.8
  read_modes: [linearizable, local]
  timeout: 3s
  heartbeat_interval: 10s
  observe_interval: 3s
  warm_up: 8s
  stop: 47s
  leaving: 11
  silences:
    - {client: 50, from: 18.9s, for: 19.1s}
plan:
  - {at: 200ms, fault: {kind: pause, on: ['node:3']}}
  - {at: 6.1s, within: 2s, fault: {kind: resume, on: [victims]}}
lasts: 1m28s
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
  pushed: holds
  running: holds
  scoped: holds
  unblocked: holds
