name: soak-7103-0844
claim: A correct registry keeps its promises.
# The restart also boots the replaced n3, which wins the election.
seed: 622257
profiles: [nacos1]
cluster:
  nodes: 3
  spares: 2
  disk: strict
load:
  persistent_clients: 12
  persistent_services: 2
  protocol: http
  operations_per_second: 1.4
  read_share: 0.5
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 500ms
  warm_up: 8s
  stop: 57.1s
  rewrite_all: true
plan:
  - {at: 15s, fault: {kind: crash, on: [all]}}
  - {at: 21.9s, fault: {kind: replace-node, sides: [['node:3'], ['node:4']], optional: true}}
  - {at: 37s, fault: {kind: restart, on: [victims]}}
lasts: 1m23s
expect:
  as-written: holds
  available: holds
  durable: holds
  linearizable: holds
  one-leader: holds
  running: holds
  scoped: holds
  unblocked: holds
