# A provider lets its instance expire on purpose. Nacos 1.x would refuse an update of it with status 500.
name: explored
claim: The registry keeps its promises under these faults, and recovers from them.
source: Drawn by muster explore.
seed: 876125
profiles: [nacos1]
cluster:
  nodes: 3
  arguments: [--profile, nacos1]
  settings:
    cached-entries: "2"
    n2/nacos.naming.push.pushTaskTimeout: "342"
    n3/nacos.naming.push.pushTaskTimeout: "1968"
    nacos.naming.push.pushTaskTimeout: "560"
  unsynced_start: true
load:
  ephemeral_clients: 8
  persistent_clients: 3
  ephemeral_services: 1
  persistent_services: 1
  operations_per_second: 1
  read_share: 0.5
  timeout: 7s
  heartbeat_interval: 5s
  observe_interval: 3.5s
  warm_up: 4s
  stop: 46s
  roll_calls:
    - {from: 38.1s, wait: 8.5s, push: true}
  leaving: 2
  servers: 8
  servers_also_in: staging
  outages:
    - {server: 1, from: 10s, for: 8s}
    - {server: 2, from: 12s}
    - {server: 3, from: 12s}
    - {server: 4, from: 7s}
    - {server: 6, from: 26s}
    - {server: 7, from: 33s}
    - {server: 8, from: 25s}
  variety:
    scopes: true
    providers: 7
    consumers: 6
    operators: 2
    pace: 7s
    rivals: 6
    rival_pace: 12s
    sparse: true
    administration: true
    retries: true
    roaming: true
    full_heartbeats: true
    leases: true
    omissions: true
    extremes: true
    lapses: true
    repeats: true
    probe: http
plan:
  - {at: 5s, fault: {kind: slow-link, delay: 10ms}}
  - {at: 5.557s, fault: {kind: wipe-disk, on: [leader]}}
  - {at: 8.399s, fault: {kind: disk-errors, on: [any], share: 0.3}}
  - {at: 9.62s, fault: {kind: torn-crash, on: [any]}}
  - {at: 9.734s, fault: {kind: restart, on: [victims]}}
  - {at: 10.147s, fault: {kind: disk-repair, on: [victims]}}
  - {at: 10.147s, fault: {kind: restart, on: [victims]}}
  - {at: 10.373s, fault: {kind: long-tail, delay: 697ms, share: 0.12}}
  - {at: 11.481s, fault: {kind: cut, sides: [[others], [any]], period: 1s, rejects: true}}
  - {at: 12.962s, fault: {kind: slow-link, sides: [[any], [others]], delay: 233ms}}
  - {at: 13s, fault: {kind: heal}}
  - {at: 27s, fault: {kind: clock-jump, on: ['node:1'], offset: -1m19s}}
  - {at: 30s, fault: {kind: clock-jump, on: ['node:2'], offset: -6s}}
  - {at: 35s, fault: {kind: clock-jump, on: ['node:1'], offset: -11m17s}}
  - {at: 1m6.6s, fault: {kind: clock-reset, on: ['node:1'], optional: true}}
  - {at: 1m6.6s, fault: {kind: clock-reset, on: ['node:1'], optional: true}}
  - {at: 1m6.6s, fault: {kind: clock-reset, on: ['node:2'], optional: true}}
lasts: 1m7.6s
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
  probed: holds
  pushed: holds
  scoped: holds
  services: holds
  spread: holds
  steady: holds
  unblocked: holds
  well-formed: holds
bounds:
  min_operations: 10
