name: soak-6734-0811
claim: A correct registry keeps its promises.
# An instance leaves and returns between two polls of n1, both times with the values of its last update.
seed: 957022
profiles: [nacos2]
cluster:
  nodes: 3
  disk: ext4
load:
  ephemeral_clients: 11
  ephemeral_services: 3
  subscribers: 4
  operations_per_second: 8.5
  read_share: 0.8
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 5s
  warm_up: 5s
  stop: 47s
  lockstep: 800ms
  leaving: 2
lasts: 1m4s
expect:
  as-written: holds
  available: holds
  converged: holds
  kept: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  pushed: holds
  running: holds
  scoped: holds
  unblocked: holds
