name: soak-6735-1708
claim: A correct registry keeps its promises.
# Two nodes cannot start until their disks have room.
seed: 259228
profiles: [nacos2]
cluster:
  nodes: 3
  arguments: [--snapshot-every, "256"]
load:
  persistent_clients: 21
  persistent_services: 2
  protocol: grpc
  operations_per_second: 32
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 1s
  warm_up: 5s
  stop: 36s
  scripted:
    - {name: script-1, protocol: grpc, node: 2, service: script-1, ephemeral: true, number: 1, owner: 1, actions: [{at: 10.1s, do: register, weight: 0.5}, {at: 11.1s, do: pushed}]}
    - {name: script-2, node: 2, service: script-2, number: 2, actions: [{at: 7.9s, do: register, weight: 0.5, version: v2}, {at: 23.8s, do: deregister}]}
    - {name: script-subscriber, node: 2, service: script-1, ephemeral: true, actions: [{at: 6.8s, do: pushed}]}
  variety:
    canary_at: 40.3s
plan:
  - {fault: {kind: full-disk, on: ['node:1', 'node:3'], optional: true, room_bytes: 2000}}
  - {at: 12s, fault: {kind: disk-repair, on: [victims]}}
  - {at: 12s, fault: {kind: restart, on: [victims]}}
lasts: 1m3s
expect:
  as-written: holds
  available: holds
  durable: holds
  exercised: holds
  linearizable: holds
  one-leader: holds
  running: holds
  scoped: holds
  unblocked: holds
