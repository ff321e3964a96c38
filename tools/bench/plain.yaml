# A killed leader, with the same load in every revision. It has no steady calls, and is long enough to decide each check.
name: plain
claim: Another node takes over from a killed leader.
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
  stop: 65s
  leaving: 2
  variety:
    scopes: true
plan:
  - {at: 15s, within: 2s, fault: {kind: kill, on: [leader]}}
  - {at: 36s, fault: {kind: restart, on: [victims]}}
lasts: 80s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  kept: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  scoped: holds
bounds:
  converge: 15s
sometimes: [leader-changed, member-down, snapshot-loaded]
