# Setting up a connection takes almost as long as a report may.
seed: 694
profiles: [nacos2]
cluster:
  nodes: 5
  disk: strict
load:
  ephemeral_clients: 11
  ephemeral_services: 2
  protocol: grpc
  operations_per_second: 7.3
  read_share: 0.5
  timeout: 1s
  heartbeat_interval: 5s
  observe_interval: 1s
  warm_up: 2s
  stop: 1m15.8s
  roll_calls: [{from: 1m12s, wait: 7s}]
  leaving: 3
  silences:
    - {client: 4, from: 15.5s}
    - {client: 10, from: 10.8s, for: 24.6s}
  scripted:
    - {name: script-1, protocol: grpc, node: 1, service: script-1, ephemeral: true, number: 1, actions: [{at: 6.1s, do: register, version: v2}, {at: 7.1s, do: beat, every: 2.1s, until: 30.8s}, {at: 30.8s, do: deregister}]}
    - {name: script-2, node: 3, service: script-2, number: 2, actions: [{at: 8.8s, do: register, weight: 2, version: v2}, {at: 9.8s, do: observe, every: 1.1s, until: 27.9s}]}
  namespace: staging
plan:
  - {at: 11s, fault: {kind: delay, on: ['node-of:e5'], optional: true, delay: 520ms, site: github.com/hashicorp/raft}}
  - {at: 30.3s, fault: {kind: crash, on: ['node:2', 'node:4', 'node:5', 'node:1']}}
  - {at: 30.6s, within: 2.2s, fault: {kind: slow-link, sides: [['node:2'], [others]], optional: true, delay: 670ms}}
  - {at: 34.5s, within: 1.4s, fault: {kind: restart, on: [victims]}}
lasts: 1m36s
expect:
  as-written: holds
  available: holds
  converged: holds
  exercised: holds
  expiry: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  running: holds
  scoped: holds
