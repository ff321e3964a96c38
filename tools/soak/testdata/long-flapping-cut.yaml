# n3 verifies every 3.02 s, and its link flaps every 3 s.
name: explored
claim: The registry keeps its promises under these faults, and recovers from them.
source: Drawn by muster explore.
seed: 294268
profiles: [nacos2]
cluster:
  nodes: 3
  settings:
    append-entries: "49"
    cached-entries: "1"
    commit-interval: 100ms
    n2/nacos.core.protocol.distro.data.load.retryDelayMs: "2229"
    n2/nacos.core.protocol.distro.data.sync.retryDelayMs: "1173"
    n2/nacos.core.protocol.distro.data.verify.intervalMs: "1000"
    n2/report-every: 981ms
    n2/segment-bytes: "4474"
    n3/commit-interval: 132ms
    n3/nacos.core.protocol.distro.data.load.retryDelayMs: "10433"
    n3/nacos.core.protocol.distro.data.sync.retryDelayMs: "545"
    n3/nacos.core.protocol.distro.data.verify.intervalMs: "3020"
    n3/report-every: 591ms
    n3/segment-bytes: "4377"
    nacos.core.member.fail-access-cnt: "2"
    nacos.core.protocol.distro.data.load.retryDelayMs: "1000"
    nacos.core.protocol.distro.data.sync.retryDelayMs: "300"
    nacos.core.protocol.distro.data.verify.intervalMs: "2499"
    nacos.naming.clean.empty-service.expired-time: "15000"
    nacos.naming.clean.expired-metadata.expired-time: "26291"
    nacos.naming.client.expired.time: "45000"
    nacos.naming.push.pushTaskDelay: "31"
    nacos.naming.push.pushTaskRetryDelay: "456"
    push-queue: "118"
    report-every: 500ms
    segment-bytes: "1095"
    sync-clients: "1"
    verify-clients: "6"
  disk: strict
  unsynced_start: true
  resegment: true
load:
  ephemeral_clients: 8
  persistent_clients: 4
  ephemeral_services: 2
  persistent_services: 1
  operations_per_second: 0.5
  read_share: 0.5
  timeout: 7s
  heartbeat_interval: 5s
  observe_interval: 3.5s
  warm_up: 4s
  stop: 3m52.124s
  leaving: 1
  variety:
    canary_at: 3m38.224s
    grpc_share: 0.7
    leases: true
    omissions: true
plan:
  - {at: 5s, fault: {kind: slow-link, delay: 30ms}}
  - {at: 5s, fault: {kind: slow-disk, on: [others], delay: 10ms}}
  - {at: 12.704s, fault: {kind: kill, on: ['node:3']}}
  - {at: 13.704s, fault: {kind: restart, on: [victims]}}
  - {at: 13.704s, fault: {kind: cut, sides: [['node:3'], [others]], period: 3s, rejects: true}}
  - {at: 15.204s, fault: {kind: reset-connections, sides: [['node:1'], [others]]}}
  - {at: 15.204s, fault: {kind: reset-connections, sides: [['node:2'], [others]]}}
  - {at: 3m18s, fault: {kind: reset-connections, sides: [['node:1'], [others]]}}
  - {at: 3m18s, fault: {kind: reset-connections, sides: [['node:2'], [others]]}}
  - {at: 3m18s, fault: {kind: heal}}
  - {at: 3m18s, fault: {kind: disk-repair, on: [victims]}}
lasts: 4m1.124s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  kept: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  scoped: holds
  spread: holds
  unblocked: holds
bounds:
  converge: 20.124s
  sync: 5.064s
  expiry_slack: 8.064s
  retained: 15s
  empty_service: 2m15.064s
  unused_override: 1m15.064s
  extra_trips: 9
  min_operations: 10
