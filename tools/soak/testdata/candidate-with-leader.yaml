# With this name and seed, n2 gets a snapshot as a candidate, just before the leader dies.
name: explored
claim: The registry keeps its promises under these faults, and recovers from them.
source: Drawn by muster explore.
seed: 72644
profiles: [nacos2]
cluster:
  nodes: 3
  arguments: [--snapshot-every, "2"]
  settings:
    cached-entries: "1"
    commit-interval: 100ms
    n2/cached-entries: "3"
    n2/nacos.core.member.fail-access-cnt: "2"
    n2/nacos.core.protocol.distro.data.load.retryDelayMs: "2054"
    n2/nacos.core.protocol.distro.data.sync.delayMs: "30"
    n2/nacos.core.protocol.distro.data.sync.retryDelayMs: "1463"
    n2/nacos.core.protocol.distro.data.verify.intervalMs: "1713"
    n2/nacos.core.protocol.raft.data.election_timeout_ms: "1328"
    n2/nacos.naming.client.expired.time: "45000"
    n2/nacos.naming.push.pushTaskDelay: "10"
    n2/nacos.naming.push.pushTaskRetryDelay: "119"
    n2/nacos.naming.push.pushTaskTimeout: "450"
    n2/sync-bytes: "2478"
    n2/verify-clients: "1"
    n3/commit-interval: 413ms
    n3/nacos.core.member.fail-access-cnt: "2"
    n3/nacos.core.protocol.distro.data.load.retryDelayMs: "16916"
    n3/nacos.core.protocol.distro.data.sync.delayMs: "14"
    n3/nacos.core.protocol.distro.data.sync.retryDelayMs: "534"
    n3/nacos.core.protocol.distro.data.verify.intervalMs: "4581"
    n3/nacos.core.protocol.raft.data.election_timeout_ms: "1000"
    n3/nacos.naming.client.expired.time: "45000"
    n3/nacos.naming.push.pushTaskDelay: "53"
    n3/nacos.naming.push.pushTaskRetryDelay: "110"
    n3/nacos.naming.push.pushTaskTimeout: "551"
    n3/sync-bytes: "865"
    n3/verify-clients: "1"
    nacos.core.member.fail-access-cnt: "1"
    nacos.core.protocol.distro.data.load.retryDelayMs: "1000"
    nacos.core.protocol.distro.data.sync.delayMs: "136"
    nacos.core.protocol.distro.data.sync.retryDelayMs: "1111"
    nacos.core.protocol.distro.data.verify.intervalMs: "1456"
    nacos.core.protocol.raft.data.election_timeout_ms: "1032"
    nacos.naming.clean.empty-service.expired-time: "15000"
    nacos.naming.clean.empty-service.interval: "5000"
    nacos.naming.clean.expired-metadata.expired-time: "16797"
    nacos.naming.client.expired.time: "80062"
    nacos.naming.push.pushTaskDelay: "265"
    nacos.naming.push.pushTaskRetryDelay: "100"
    nacos.naming.push.pushTaskTimeout: "300"
    report-every: 500ms
    segment-bytes: "1000"
    sync-bytes: "2595"
    sync-clients: "1"
    verify-clients: "2"
  disk: strict
  unsynced_start: true
load:
  ephemeral_clients: 7
  persistent_clients: 8
  ephemeral_services: 2
  persistent_services: 2
  protocol: grpc
  subscribers: 3
  operations_per_second: 0.5
  read_share: 0.5
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 3.5s
  warm_up: 4s
  stop: 1m4.626s
  lockstep: 500ms
  leaving: 2
  silences:
    - {client: 2, from: 10s}
    - {client: 1, from: 11s, for: 19s}
    - {client: 3, from: 26s}
  servers: 6
  servers_also_in: staging
  outages:
    - {server: 1, from: 10s, for: 11s}
    - {server: 2, from: 10s}
    - {server: 3, from: 11s}
    - {server: 4, from: 11s}
    - {server: 6, from: 34s}
  variety:
    providers: 7
    consumers: 5
    operators: 2
    pace: 500ms
    canary_at: 56.726s
    rivals: 6
    rival_pace: 12s
    batchers: 2
    sparse: true
    watchers: true
    maintenance: 5s
    administration: true
    newest_api: 3
    retries: true
    subscribing: true
    patches: true
    omissions: true
    extremes: true
    probe: http
plan:
  - {at: 5s, fault: {kind: preempt, on: [others]}}
  - {at: 6.559522482s, fault: {kind: kill, on: ['node:3']}}
  - {at: 7.849s, fault: {kind: restart, on: [victims]}}
  - {at: 10.227s, fault: {kind: cut, sides: [[follower], [others]]}}
  - {at: 11.727s, fault: {kind: reset-connections, sides: [['node:1'], [others]]}}
  - {at: 11.727s, fault: {kind: reset-connections, sides: [['node:2'], [others]]}}
  - {at: 12.061s, fault: {kind: cut, sides: [[others], [leader]], period: 2s}}
  - {at: 13.561s, fault: {kind: reset-connections, sides: [['node:1'], [others]]}}
  - {at: 13.561s, fault: {kind: reset-connections, sides: [['node:2'], [others]]}}
  - {at: 14.951s, fault: {kind: reset-connections, sides: [['node:1'], [others]]}}
  - {at: 14.951s, fault: {kind: reset-connections, sides: [['node:2'], [others]]}}
  - {at: 14.951s, fault: {kind: heal}}
  - {at: 16.153s, fault: {kind: lossy-link, share: 0.02}}
  - {at: 17.142s, fault: {kind: reset-connections, sides: [['node:1'], [others]]}}
  - {at: 17.142s, fault: {kind: reset-connections, sides: [['node:2'], [others]]}}
  - {at: 17.142s, fault: {kind: heal}}
  - {at: 26.174s, fault: {kind: cut, sides: [[others], [any]], period: 2s, port: 7848}}
  - {at: 27.499s, fault: {kind: cut, sides: [[others], [follower]], rejects: true, port: 9849}}
  - {at: 28.999s, fault: {kind: reset-connections, sides: [['node:1'], [others]]}}
  - {at: 28.999s, fault: {kind: reset-connections, sides: [['node:2'], [others]]}}
  - {at: 31s, fault: {kind: reset-connections, sides: [['node:1'], [others]]}}
  - {at: 31s, fault: {kind: reset-connections, sides: [['node:2'], [others]]}}
  - {at: 31s, fault: {kind: heal}}
  - {at: 31s, fault: {kind: kill, on: ['node:3']}}
  - {at: 31s, fault: {kind: preempt-off, on: [victims]}}
lasts: 1m38.626s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  expiry: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  probed: holds
  pushed: holds
  scoped: holds
  services: holds
  spread: holds
  unblocked: holds
bounds:
  converge: 20.626s
  start: 9.312s
  sync: 5.626s
  unhealthy_after: 20s
  removed_after: 20s
  expiry_slack: 13.626s
  retained: 15s
  empty_service: 2m15.626s
  unused_override: 1m15.626s
  extra_trips: 56
  probed_down: 10.626s
  probed_up: 18.626s
  min_operations: 10
