name: soak-6727-1522
claim: A deregistered instance stays away.
# n4 serves an update, and n5 the deregistration within a second. n1 knows only of the update, and offers it to n4.
seed: 614148
profiles: [nacos1]
cluster:
  nodes: 5
  disk: ext4
load:
  ephemeral_clients: 10
  ephemeral_services: 3
  operations_per_second: 36
  read_share: 0.5
  timeout: 3.5s
  heartbeat_interval: 7s
  observe_interval: 1s
  stop: 1m11.8s
  silences:
    - {client: 5, from: 48.3s, hang_up: true}
    - {client: 10, from: 58.7s}
  variety:
    scopes: true
    roaming: true
plan:
  - {at: 11.8s, fault: {kind: pause, on: ['node:1', 'node:5', 'node:2', 'node:3']}}
  - {at: 14.9s, fault: {kind: bridge, on: ['node:4'], optional: true}}
  - {at: 15.8s, fault: {kind: resume, on: [victims]}}
  - {at: 32.9s, within: 1.9s, fault: {kind: heal}}
  - {at: 44.1s, within: 400ms, fault: {kind: long-tail, sides: [['node:1'], [others]], delay: 160ms, share: 0.33}}
  - {at: 50.7s, fault: {kind: heal}}
  - {at: 58.2s, fault: {kind: slow-link, delay: 760ms}}
  - {at: 1m0.7s, fault: {kind: heal}}
lasts: 1m53s
expect:
  as-written: holds
  available: holds
  converged: holds
  exercised: holds
  expiry: holds
  kept: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  released: holds
  running: holds
  scoped: holds
  unblocked: holds
