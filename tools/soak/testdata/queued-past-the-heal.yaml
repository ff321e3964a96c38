name: soak-6726-0986
claim: A correct registry keeps its promises.
seed: 171948
profiles: [nacos2]
cluster:
  nodes: 3
  disk: strict
load:
  ephemeral_clients: 11
  persistent_clients: 5
  instances_per_client: 2
  ephemeral_services: 2
  persistent_services: 2
  protocol: grpc
  subscribers: 6
  operations_per_second: 2.3
  read_share: 0.3
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 1s
  observe_interval: 2s
  warm_up: 8s
  stop: 1m7.8s
  leaving: 4
  variety:
    watchers: true
plan:
  - {at: 14.6s, within: 900ms, fault: {kind: narrow-link, optional: true, rate_bytes_per_second: 5400}}
  - {at: 22.5s, fault: {kind: clock-drift, on: ['node:1', 'node:2'], optional: true, drift_ppm: -31000}}
  - {at: 30.6s, fault: {kind: heal}}
lasts: 1m23s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  pushed: holds
  running: holds
  scoped: holds
