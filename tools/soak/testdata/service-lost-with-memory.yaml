name: service-lost-with-memory
claim: A correct registry keeps its promises.
seed: 257658
profiles: [nacos2]
cluster:
  nodes: 3
  disk: strict
load:
  ephemeral_clients: 7
  persistent_clients: 4
  ephemeral_services: 1
  persistent_services: 2
  protocol: grpc
  operations_per_second: 4.9
  read_share: 0.5
  timeout: 9s
  heartbeat_interval: 5s
  observe_interval: 500ms
  warm_up: 8s
  stop: 29.1s
  roll_calls: [{from: 1m10s, wait: 7s}]
  leaving: 1
  silences:
    - {client: 4, from: 14.9s, for: 39.4s}
  scripted:
    - {name: script-1, node: 2, service: script-1, ephemeral: true, number: 1, actions: [{at: 14s, do: create-namespace}, {at: 15s, do: list-namespaces, every: 2.4s, until: 21s}, {at: 21s, do: delete-namespace}]}
    - {name: script-2, node: 2, service: script-2, ephemeral: true, number: 2, actions: [{at: 10.4s, do: register, version: v2}, {at: 11.4s, do: beat, every: 1.5s, until: 26.9s}, {at: 26.9s, do: deregister}]}
  variety:
    providers: 2
    consumers: 5
    operators: 2
    administration: true
    small_changes: true
plan:
  - {at: 10.3s, fault: {kind: unlist-node, on: ['node:1']}}
  - {at: 21.3s, fault: {kind: relist-node, on: ['node:1']}}
  - {at: 21.3s, fault: {kind: torn-crash, on: ['node:3', 'node:2'], optional: true}}
  - {at: 22s, within: 1.4s, fault: {kind: lossy-link, sides: [['node:3'], [others]], optional: true, share: 0.076}}
  - {at: 24.7s, fault: {kind: restart, on: [victims]}}
  - {at: 26.1s, fault: {kind: partition, sides: [['node:3'], ['node:1'], [others]], optional: true}}
  - {at: 27.1s, fault: {kind: heal}}
lasts: 1m36s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  running: holds
  scoped: holds
  services: holds
  unblocked: holds
