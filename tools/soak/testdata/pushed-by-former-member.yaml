name: pushed-by-former-member
claim: A correct registry keeps its promises.
seed: 771365
profiles: [nacos2]
cluster:
  nodes: 3
  arguments: [--snapshot-every, "64"]
  disk: strict
load:
  ephemeral_clients: 9
  ephemeral_services: 4
  operations_per_second: 2.4
  read_share: 0.5
  timeout: 3s
  heartbeat_interval: 2s
  observe_interval: 2s
  warm_up: 5s
  stop: 1m3.7s
  servers: 4
  outages:
    - {server: 1, from: 19.6s, for: 14.8s}
    - {server: 2, from: 11.7s, for: 10.8s}
    - {server: 3, from: 19.5s}
  variety:
    sparse: true
    watchers: true
    grpc_share: 0.25
    roaming: true
    leases: true
    probe: none
plan:
  - {at: 10.1s, fault: {kind: preempt, on: ['node:1'], optional: true, delay: 35ms, share: 0.012}}
  - {at: 17.8s, fault: {kind: preempt-off, on: [victims]}}
  - {at: 26.9s, fault: {kind: pause, on: ['node:3']}}
  - {at: 35.8s, fault: {kind: remove-node, on: ['node:3'], optional: true}}
  - {at: 39.9s, within: 500ms, fault: {kind: resume, on: [victims]}}
lasts: 1m26s
expect:
  as-written: holds
  available: holds
  converged: holds
  kept: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  probed: holds
  running: holds
  scoped: holds
  spread: holds
  unblocked: holds
