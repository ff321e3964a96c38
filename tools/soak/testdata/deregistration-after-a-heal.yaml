name: explored
claim: The registry keeps its promises under these faults, and recovers from them.
source: Drawn by muster explore.
seed: 972842
profiles: [nacos2]
cluster:
  nodes: 3
  arguments: [--snapshot-every, "4"]
  settings:
    n2/nacos.core.protocol.distro.data.load.retryDelayMs: "9044"
    n3/nacos.core.protocol.distro.data.load.retryDelayMs: "3388"
    nacos.core.protocol.distro.data.load.retryDelayMs: "4673"
    report-every: 500ms
  disk: strict
  unsynced_start: true
load:
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 3.5s
  warm_up: 4s
  stop: 40s
  lockstep: 250ms
  variety:
    scopes: true
    providers: 5
    consumers: 3
    operators: 2
    pace: 500ms
    canary_at: 57.1s
    rivals: 6
    rival_pace: 2s
    sparse: true
    maintenance: 2s
    roaming: true
    patches: true
    omissions: true
plan:
  - {at: 5s, fault: {kind: slow-disk, on: [others], delay: 10ms}}
  - {at: 9.802s, fault: {kind: preempt, on: ['node:1', 'node:2'], delay: 1s}}
  - {at: 10.433s, fault: {kind: long-tail, delay: 550ms, share: 0.09}}
  - {at: 13.182s, fault: {kind: zone, on: [follower]}}
  - {at: 31.054s, fault: {kind: preempt-off, on: [victims]}}
  - {at: 33.745s, fault: {kind: full-disk, on: [follower], room_bytes: 359}}
  - {at: 37s, fault: {kind: heal}}
  - {at: 37s, fault: {kind: disk-repair, on: [victims]}}
  - {at: 37s, fault: {kind: restart, on: [victims]}}
lasts: 1m5.1s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  pushed: holds
  scoped: holds
  services: holds
  spread: holds
  unblocked: holds
bounds:
  min_operations: 10
