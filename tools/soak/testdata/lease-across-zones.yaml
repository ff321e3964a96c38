name: soak-6736-0370
claim: A correct registry keeps its promises.
# Each leader needs the other zone for its majority, and loses its lease before the first answer.
seed: 498016
profiles: [nacos2]
cluster:
  nodes: 4
  zones:
    - {name: east, nodes: [1, 3]}
    - {name: west, nodes: [2, 4]}
  zone_delay: 470ms
load:
  ephemeral_clients: 8
  persistent_clients: 3
  ephemeral_services: 2
  persistent_services: 1
  read_share: 0.9
  read_modes: [linearizable]
  timeout: 800ms
  heartbeat_interval: 7s
  observe_interval: 1s
  warm_up: 2s
  silences:
    - {client: 5, from: 18.5s, for: 7.5s}
    - {client: 8, from: 8.3s}
