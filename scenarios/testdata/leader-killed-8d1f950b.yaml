name: leader-killed
claim: When the leader's process is killed, another takes over, and what was acknowledged is still there.
source: 'A killed leader of a Nacos 2.5.1 cluster was replaced after 5.6 to 8.4 s; alibaba/nacos#11950: clusters that never found a leader again.'
copy_of: leader-killed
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
  stop: 1m55s
  roll_calls:
    - {from: 43s, for: 42s, wait: 7s, push: true, expiry: true}
    - {from: 1m41s, wait: 7s, push: true, expiry: true}
  lulls:
    - {from: 30s, for: 53s}
    - {from: 1m35s}
  leaving: 2
  variety:
    scopes: true
plan:
  - {at: 15s, within: 2s, fault: {kind: kill, on: [leader]}}
  - {at: 1m25s, fault: {kind: restart, on: [victims]}}
lasts: 2m23s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  kept: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  pushed: holds
  scoped: holds
bounds:
  converge: 15s
sometimes: [leader-changed, member-down, snapshot-loaded]
