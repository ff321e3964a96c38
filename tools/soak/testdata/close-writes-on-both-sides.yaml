name: explored
claim: The registry keeps its promises under these faults, and recovers from them.
source: Drawn by muster explore.
seed: 138773
profiles: [nacos2]
cluster:
  nodes: 3
  arguments: [--snapshot-every, "2"]
  settings:
    n2/nacos.naming.client.expired.time: "62033"
    n2/report-every: 1039ms
    n2/segment-bytes: "5248"
    n2/sync-bytes: "598"
    n2/verify-clients: "1"
    n3/report-every: 500ms
    n3/verify-clients: "8"
    nacos.core.member.fail-access-cnt: "1"
    nacos.core.protocol.distro.data.sync.retryDelayMs: "300"
    nacos.naming.client.expired.time: "45000"
    report-every: 1485ms
    segment-bytes: "1000"
    sync-bytes: "500"
    verify-clients: "3"
  unsynced_start: true
  resegment: true
load:
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 3.5s
  warm_up: 4s
  stop: 42s
  variety:
    providers: 4
    consumers: 3
    pace: 500ms
    quiet_from: 10s
    quiet_for: 14s
    newest_api: 3
    roaming: true
    omissions: true
    lapses: true
    repeats: true
plan:
  - {at: 11s, fault: {kind: isolate, on: ['node:2'], rejects: true}}
  - {at: 39s, fault: {kind: clock-jump, on: ['node:3'], offset: -38s}}
  - {at: 43s, fault: {kind: heal}}
  - {at: 46s, fault: {kind: clock-jump, on: ['node:3'], offset: 1s}}
  - {at: 52s, fault: {kind: clock-jump, on: ['node:2'], offset: -3m25s}}
  - {at: 58s, fault: {kind: clock-jump, on: ['node:3'], offset: -9s}}
  - {at: 1m2s, fault: {kind: clock-jump, on: ['node:2'], offset: 5s}}
  - {at: 1m10s, fault: {kind: clock-reset, on: ['node:3'], optional: true}}
  - {at: 1m10s, fault: {kind: clock-reset, on: ['node:3'], optional: true}}
  - {at: 1m10s, fault: {kind: clock-reset, on: ['node:2'], optional: true}}
  - {at: 1m10s, fault: {kind: clock-reset, on: ['node:3'], optional: true}}
  - {at: 1m10s, fault: {kind: clock-reset, on: ['node:2'], optional: true}}
lasts: 1m11s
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
  extra_trips: 22
  min_operations: 10
