# n2 serves a deregistration, and n3 the next registration and a heartbeat. The merge must keep the instance, so the
# tolerances lack lost-update. A crash of n2 instead of n1 would lose the deregistration, and needs that tolerance.
name: explored
claim: The registry keeps its promises under these faults, and recovers from them.
seed: 858878
profiles: [nacos2]
cluster:
  nodes: 3
  arguments: [--snapshot-every, "2"]
  settings:
    append-entries: "62"
    cached-entries: "129"
    n2/append-entries: "57"
    n2/cached-entries: "206"
    n2/nacos.core.protocol.distro.data.load.retryDelayMs: "28061"
    n2/nacos.core.protocol.distro.data.sync.delayMs: "994"
    n2/nacos.core.protocol.distro.data.verify.intervalMs: "3508"
    n2/nacos.core.protocol.raft.data.election_timeout_ms: "1368"
    n2/nacos.naming.clean.empty-service.interval: "48319"
    n2/nacos.naming.push.pushTaskDelay: "385"
    n2/nacos.naming.push.pushTaskTimeout: "4553"
    n2/report-every: 1416ms
    n2/segment-bytes: "13317"
    n2/sync-clients: "8"
    n2/verify-clients: "5"
    n3/append-entries: "49"
    n3/cached-entries: "168"
    n3/nacos.core.protocol.distro.data.load.retryDelayMs: "16368"
    n3/nacos.core.protocol.distro.data.sync.delayMs: "689"
    n3/nacos.core.protocol.distro.data.verify.intervalMs: "4882"
    n3/nacos.core.protocol.raft.data.election_timeout_ms: "1444"
    n3/nacos.naming.clean.empty-service.interval: "42913"
    n3/nacos.naming.push.pushTaskDelay: "376"
    n3/nacos.naming.push.pushTaskTimeout: "4846"
    n3/report-every: 1331ms
    n3/segment-bytes: "11872"
    n3/verify-clients: "8"
    nacos.core.member.fail-access-cnt: "2"
    nacos.core.protocol.distro.data.load.retryDelayMs: "21740"
    nacos.core.protocol.distro.data.sync.delayMs: "863"
    nacos.core.protocol.distro.data.sync.retryDelayMs: "2678"
    nacos.core.protocol.distro.data.verify.intervalMs: "4013"
    nacos.core.protocol.raft.data.election_timeout_ms: "1392"
    nacos.naming.clean.empty-service.expired-time: "51017"
    nacos.naming.clean.empty-service.interval: "46900"
    nacos.naming.clean.expired-metadata.expired-time: "47245"
    nacos.naming.client.expired.time: "81631"
    nacos.naming.push.pushTaskDelay: "394"
    nacos.naming.push.pushTaskRetryDelay: "811"
    nacos.naming.push.pushTaskTimeout: "4479"
    report-every: 1756ms
    segment-bytes: "14003"
    sync-clients: "5"
    verify-clients: "6"
  disk: strict
  unsynced_start: true
load:
  ephemeral_clients: 7
  ephemeral_services: 1
  operations_per_second: 4
  read_share: 0.3
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 3.5s
  warm_up: 4s
  stop: 58s
  leaving: 2
  variety:
    providers: 6
    consumers: 3
    operators: 2
    pace: 1s
    canary_at: 1m15.28s
    rivals: 6
    rival_pace: 3s
    batchers: 2
    sparse: true
    watchers: true
    newest_api: 3
    roaming: true
    small_changes: true
    patches: true
    omissions: true
    lapses: true
plan:
  - {at: 5s, fault: {kind: slow-disk, on: [others], delay: 10ms}}
  - {at: 15.693s, fault: {kind: torn-crash, on: [follower]}}
  - {at: 24.725s, fault: {kind: restart, on: [victims]}}
  - {at: 29.42s, fault: {kind: cut, sides: [[others], [leader]]}}
  - {at: 30.615s, fault: {kind: torn-crash, on: [follower]}}
  - {at: 51.383s, fault: {kind: torn-crash, on: ['node:1']}}
  - {at: 55s, fault: {kind: reset-connections, sides: [['node:1'], [others]]}}
  - {at: 55s, fault: {kind: reset-connections, sides: [['node:2'], [others]]}}
  - {at: 55s, fault: {kind: heal}}
  - {at: 55s, fault: {kind: restart, on: [victims]}}
  - {at: 55s, fault: {kind: disk-repair, on: [victims]}}
lasts: 1m23.28s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  expiry: holds
  kept: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  pushed: holds
  released: holds
  scoped: holds
  services: holds
  spread: holds
  unblocked: holds
bounds:
  converge: 20.18s
  start: 9.776s
  retained: 47.245s
  extra_trips: 9
  min_operations: 10
tolerances: [unreplicated-write, memory-only, stale-connection, former-member, forwarded-heartbeat, client-timeout,
  probe-timeout, peer-timeout, empty-node, accounts-need-leader, unseen-change, retransmitted-heartbeat,
  late-deregistration, token-clock, drifted-timer, start-needs-disk, ended-goroutines]
