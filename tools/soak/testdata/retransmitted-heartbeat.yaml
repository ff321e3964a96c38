seed: 868428
# A heartbeat from 12 s is retransmitted at 64 s, and renews the instance of a client that has fallen silent.
profiles: [nacos2]
cluster:
  nodes: 6
  disk: ext4
load:
  ephemeral_clients: 7
  persistent_clients: 1
  ephemeral_services: 1
  persistent_services: 1
  protocol: http
  operations_per_second: 9.1
  read_share: 0.3
  timeout: 630ms
  heartbeat_interval: 1s
  observe_interval: 1.5s
  warm_up: 8s
  stop: 57.4s
  leaving: 2
  silences:
    - {client: 5, from: 20.5s}
    - {client: 1, from: 38s, for: 36s}
  variety:
    canary_at: 1m5.1s
plan:
  - {at: 11.7s, fault: {kind: cut, sides: [[clients], ['node:1']], optional: true}}
  - {at: 43.7s, within: 400ms, fault: {kind: heal}}
lasts: 1m45s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  expiry: holds
  kept: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  released: holds
  running: holds
  scoped: holds
  unblocked: holds
