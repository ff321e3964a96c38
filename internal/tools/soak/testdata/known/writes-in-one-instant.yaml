# Two nodes that are cut off from each other serve a registration and its deregistration within milliseconds.
# muster simulate writes-in-one-instant.yaml --known known.yaml
name: explored
claim: The registry keeps its promises under these faults, and recovers from them.
source: Drawn by muster explore.
seed: 618601
profiles: [nacos2]
cluster:
  nodes: 3
  unsynced_start: true
load:
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 3.5s
  warm_up: 4s
  stop: 42s
  variety:
    providers: 6
    consumers: 3
    operators: 2
    pace: 500ms
    quiet_from: 10s
    quiet_for: 14s
    grpc_share: 0.7
    roaming: true
    small_changes: true
    patches: true
plan:
  - {at: 5s, fault: {kind: duplicating-link, share: 0.3}}
  - {at: 5s, fault: {kind: reordering-link, share: 0.3}}
  - {at: 5s, fault: {kind: slow-disk, on: [others], delay: 30ms}}
  - {at: 11s, fault: {kind: isolate, on: ['node:2']}}
  - {at: 41s, fault: {kind: heal}}
  - {at: 41s, fault: {kind: disk-repair, on: [victims]}}
lasts: 1m9s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  pushed: holds
  scoped: holds
  services: holds
  spread: holds
  steady: holds
  unblocked: holds
  well-formed: holds
bounds:
  min_operations: 10
