name: soak-6734-0668
claim: A correct registry keeps its promises.
# n2 expires an instance early by its fast clock, and the others keep it until it is due by theirs.
seed: 806403
cluster:
  nodes: 4
load:
  ephemeral_clients: 10
  persistent_clients: 2
  ephemeral_services: 1
  persistent_services: 1
  protocol: grpc
  subscribers: 6
  operations_per_second: 2.6
  read_share: 0.5
  read_modes: [linearizable, local]
  timeout: 3s
  heartbeat_interval: 10s
  observe_interval: 1.5s
  warm_up: 5s
  stop: 55.3s
  leaving: 1
  silences:
    - {client: 5, from: 39.3s, for: 9.8s}
    - {client: 1, from: 47s, for: 43.9s}
  scripted:
    - {name: script-1, node: 3, service: script-1, ephemeral: true, number: 1, actions: [{at: 9.4s, do: register, weight: 100, version: v2}, {at: 42.2s, do: silent}]}
    - {name: script-2, protocol: grpc, node: 3, pinned: true, service: script-2, ephemeral: true, number: 2, actions: [{at: 11s, do: register, weight: 2}, {at: 51.2s, do: silent, hang_up: true}]}
    - {name: script-subscriber, protocol: grpc, node: 3, service: script-1, ephemeral: true, actions: [{at: 10.9s, do: pushed}]}
plan:
  - {at: 16.3s, fault: {kind: terminate, on: ['node:3']}}
  - {at: 23s, fault: {kind: restart, on: [victims]}}
  - {at: 27.5s, fault: {kind: kill, on: ['node:1', 'node:4', 'node:3']}}
  - {at: 31.9s, fault: {kind: clock-drift, on: ['node:2'], optional: true, drift_ppm: 320000}}
  - {at: 32.6s, fault: {kind: restart, on: [victims]}}
  - {at: 54.9s, fault: {kind: clock-reset, on: [victims]}}
lasts: 1m56s
