name: nats-catch-up
claim: A former leader catches up in time to form a majority.
source: Reduced from a failure of muster explore --registry nats.
profiles: [nacos2]
cluster: {nodes: 3}
load: {ephemeral_clients: 8, ephemeral_services: 1, operations_per_second: 6, read_share: 0.3, read_modes: [local],
  timeout: 3s, heartbeat_interval: 5s, observe_interval: 2s, warm_up: 4s, stop: 150s}
plan:
  - {at: 16s, fault: {kind: isolate, on: [leader]}}
  - {at: 45s, fault: {kind: heal}}
  - {at: 45s, fault: {kind: isolate, on: [leader]}}
lasts: 160s
expect: {available: holds}
