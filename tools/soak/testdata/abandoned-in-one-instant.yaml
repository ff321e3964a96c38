name: explored
claim: The registry keeps its promises under these faults, and recovers from them.
source: Drawn by muster explore.
seed: 140959
profiles: [nacos1]
cluster:
  nodes: 3
  arguments: [--profile, nacos1, --snapshot-every, "4"]
  unsynced_start: true
load:
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 3.5s
  warm_up: 4s
  stop: 49s
  variety:
    providers: 5
    pace: 500ms
    quiet_from: 9s
    quiet_for: 14s
    roaming: true
    small_changes: true
    omissions: true
    lapses: true
plan:
  - {at: 10s, fault: {kind: isolate, on: ['node:1']}}
  - {at: 48s, fault: {kind: heal}}
lasts: 1m16s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  scoped: holds
  services: holds
  spread: holds
  steady: holds
  unblocked: holds
  well-formed: holds
bounds:
  min_operations: 10
