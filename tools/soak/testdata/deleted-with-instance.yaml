name: deleted-with-instance
claim: A correct registry keeps its promises.
seed: 455184
profiles: [nacos1]
cluster:
  nodes: 4
  disk: strict
  unsynced_start: true
load:
  persistent_clients: 5
  persistent_services: 1
  operations_per_second: 17
  read_share: 0.3
  read_modes: [linearizable, local]
  timeout: 680ms
  heartbeat_interval: 6s
  observe_interval: 1.5s
  warm_up: 8s
  stop: 49.7s
  scripted:
    - {name: script-1, node: 1, service: script-1, ephemeral: true, number: 1, owner: 4, actions: [{at: 14.1s, do: register, weight: 0.5, disabled: true}, {at: 23.1s, do: deregister}, {at: 24.1s, do: delete-service}]}
    - {name: script-2, node: 3, service: script-2, ephemeral: true, number: 2, actions: [{at: 12.7s, do: register, version: v2}, {at: 13.7s, do: observe, every: 2.6s, until: 25.8s}]}
    - {name: script-subscriber, node: 1, service: script-1, ephemeral: true, actions: [{at: 10.1s, do: pushed}]}
  variety:
    scopes: true
    providers: 3
    operators: 2
    pace: 1.6s
    maintenance: 17s
    omissions: true
    lapses: true
plan:
  - {at: 15.8s, fault: {kind: kill, on: [any]}}
  - {at: 18.8s, fault: {kind: upgrade, on: [victims]}}
lasts: 1m12s
expect:
  as-written: holds
  available: holds
  durable: holds
  exercised: holds
  linearizable: holds
  one-leader: holds
  running: holds
  scoped: holds
  services: holds
  unblocked: holds
