name: soak-6736-0294
claim: A correct registry keeps its promises.
# No node can load from all members. Until they verify, n3 lacks an instance, and takes it from the wrong peer.
seed: 713023
cluster:
  nodes: 4
  arguments: [--snapshot-every, "64"]
  zones:
    - {name: east, nodes: [1, 3]}
    - {name: west, nodes: [2, 4]}
  zone_delay: 570ms
load:
  ephemeral_clients: 3
  persistent_clients: 2
  ephemeral_services: 3
  persistent_services: 2
  operations_per_second: 26
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 7s
  heartbeat_interval: 2s
  observe_interval: 1s
  warm_up: 8s
  stop: 35.7s
  leaving: 1
plan:
  - {at: 1s, fault: {kind: majority-ring, rejects: true}}
