name: soak-6724-0550
seed: 240674
profiles: [nacos2]
cluster:
  nodes: 5
  spares: 2
  zones:
    - {name: east, nodes: [1, 3, 5, 7]}
    - {name: west, nodes: [2, 4, 6]}
  zone_delay: 1ms
  disk: ext4
load:
  ephemeral_clients: 25
  ephemeral_services: 4
  protocol: http
  operations_per_second: 17
  read_share: 1
  timeout: 8s
  heartbeat_interval: 5s
  observe_interval: 5s
  warm_up: 1s
  variety:
    providers: 4
    consumers: 5
    operators: 1
    batchers: 1
    newest_api: 1
    grpc_share: 0.25
    patches: true
plan:
  - {at: 11.7s, fault: {kind: pause, on: [follower], optional: true}}
  - {at: 13.6s, within: 1.1s, fault: {kind: replace-node, sides: [['node:5'], ['node:6']], optional: true}}
  - {at: 14.9s, fault: {kind: resume, on: [victims]}}
  - {at: 15.1s, within: 1.5s, fault: {kind: reset-connections, sides: [['node:1'], [others]], optional: true}}
  - {at: 41.7s, fault: {kind: blind-balancer, on: ['node:1'], rejects: true}}
  - {at: 1m2.7s, fault: {kind: heal}}
lasts: 1m47s
expect:
  as-written: holds
  available: holds
  converged: holds
  kept: holds
  no-loss: holds
  one-leader: holds
  running: holds
  scoped: holds
  services: holds
  unblocked: holds
