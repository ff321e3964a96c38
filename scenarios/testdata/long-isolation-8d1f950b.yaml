name: my-isolation
claim: When a node is isolated until each side has expired the other's instances, the heal removes no live instance.
source: 'Healing a cut of 60 s removed 4 to 6 of 9 live instances from all nodes of a Nacos 2.5.1 cluster for up to 8.6 s: each side had expired the other''s.'
copy_of: long-isolation
profiles: [nacos2, nacos1]
cluster:
  nodes: 3
load:
  ephemeral_clients: 6
  persistent_clients: 4
  ephemeral_services: 3
  persistent_services: 2
  operations_per_second: 40
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 500ms
  warm_up: 8s
  stop: 1m55s
  roll_calls:
    - {from: 43s, for: 42s, wait: 7s, push: true, expiry: true}
    - {from: 1m46s, wait: 7s, push: true, expiry: true}
  lulls:
    - {from: 30s, for: 53s}
    - {from: 1m35s}
  leaving: 2
  variety:
    scopes: true
plan:
  - {at: 15s, within: 2s, fault: {kind: isolate, on: [follower]}}
  - {at: 1m25s, fault: {kind: heal}}
lasts: 2m28s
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
  pushed: holds
  scoped: holds
sometimes: [write-refused, member-down, views-differed]
