# A cluster of production size: 600 providers in two zones, which are separated for five minutes.
cluster:
  nodes: 5
  zones: {a: [n1, n2, n3], b: [n4, n5]}
  zone_delay: 20ms
load: {protocol: grpc, ephemeral_services: 300, ephemeral_clients: 600, subscribers: 300, persistent_clients: 4}
objectives: {live_missing: 0s, empty_lists: 0, dead_listed: 60s, change_delay: 10s, write_outage: 15s, read_outage: 5s}
plan:
  - {at: 60s, for: 5m, fault: {kind: partition, sides: [["zone:a"], ["zone:b"]]}}
