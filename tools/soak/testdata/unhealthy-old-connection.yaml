name: explored
claim: The registry keeps its promises under these faults, and recovers from them.
source: Drawn by muster explore.
seed: 842915
profiles: [nacos2]
cluster:
  nodes: 3
  arguments: [--snapshot-every, "2"]
  settings:
    append-entries: "49"
    cached-entries: "172"
    commit-interval: 418ms
    n2/append-entries: "34"
    n2/cached-entries: "214"
    n2/commit-interval: 379ms
    n2/nacos.core.protocol.distro.data.sync.delayMs: "726"
    n2/nacos.core.protocol.distro.data.sync.retryDelayMs: "1993"
    n2/nacos.core.protocol.raft.data.election_timeout_ms: "1457"
    n2/nacos.naming.clean.empty-service.interval: "40686"
    n2/nacos.naming.client.expired.time: "74909"
    n2/nacos.naming.push.pushTaskDelay: "371"
    n2/nacos.naming.push.pushTaskRetryDelay: "661"
    n2/nacos.naming.push.pushTaskTimeout: "4670"
    n2/push-queue: "142"
    n2/report-every: 1995ms
    n2/segment-bytes: "10706"
    n2/sync-bytes: "2521"
    n3/append-entries: "53"
    n3/cached-entries: "145"
    n3/commit-interval: 430ms
    n3/nacos.core.protocol.distro.data.sync.delayMs: "771"
    n3/nacos.core.protocol.distro.data.sync.retryDelayMs: "2752"
    n3/nacos.core.protocol.raft.data.election_timeout_ms: "1502"
    n3/nacos.naming.clean.empty-service.interval: "52650"
    n3/nacos.naming.client.expired.time: "79361"
    n3/nacos.naming.push.pushTaskDelay: "435"
    n3/nacos.naming.push.pushTaskRetryDelay: "816"
    n3/nacos.naming.push.pushTaskTimeout: "4376"
    n3/push-queue: "163"
    n3/report-every: 1936ms
    n3/segment-bytes: "8863"
    n3/sync-bytes: "3021"
    n3/sync-clients: "8"
    nacos.core.protocol.distro.data.load.retryDelayMs: "16108"
    nacos.core.protocol.distro.data.sync.delayMs: "545"
    nacos.core.protocol.distro.data.sync.retryDelayMs: "1765"
    nacos.core.protocol.distro.data.verify.intervalMs: "3014"
    nacos.core.protocol.raft.data.election_timeout_ms: "1356"
    nacos.naming.clean.empty-service.expired-time: "47983"
    nacos.naming.clean.empty-service.interval: "47817"
    nacos.naming.clean.expired-metadata.expired-time: "53204"
    nacos.naming.client.expired.time: "70271"
    nacos.naming.push.pushTaskDelay: "500"
    nacos.naming.push.pushTaskRetryDelay: "724"
    nacos.naming.push.pushTaskTimeout: "3202"
    push-queue: "251"
    report-every: 1536ms
    segment-bytes: "11912"
    sync-bytes: "3200"
    sync-clients: "5"
  unsynced_start: true
load:
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 3.5s
  warm_up: 4s
  stop: 42s
  variety:
    scopes: true
    providers: 6
    consumers: 4
    pace: 500ms
    quiet_from: 8s
    quiet_for: 14s
    canary_at: 1m10.76s
    watchers: true
    newest_api: 3
    grpc_share: 0.7
    roaming: true
    small_changes: true
    patches: true
    omissions: true
    lapses: true
plan:
  - {at: 5s, fault: {kind: slow-link, delay: 30ms}}
  - {at: 5s, fault: {kind: slow-disk, on: [others], delay: 30ms}}
  - {at: 9s, fault: {kind: pause, on: ['node:1']}}
  - {at: 22s, fault: {kind: clock-jump, on: ['node:2'], offset: 4s}}
  - {at: 31s, fault: {kind: clock-jump, on: ['node:3'], offset: -1m5s}}
  - {at: 42s, fault: {kind: resume, on: ['node:1']}}
  - {at: 42s, fault: {kind: heal}}
  - {at: 42s, fault: {kind: disk-repair, on: [victims]}}
  - {at: 1m17.76s, fault: {kind: clock-reset, on: ['node:2'], optional: true}}
  - {at: 1m17.76s, fault: {kind: clock-reset, on: ['node:3'], optional: true}}
lasts: 1m18.76s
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
  steady: holds
  unblocked: holds
  well-formed: holds
bounds:
  converge: 20.66s
  start: 10.008s
  sync: 5.66s
  expiry_slack: 8.66s
  retained: 47.983s
  empty_service: 2m15.66s
  unused_override: 1m15.66s
  extra_trips: 3
  min_operations: 10
