name: cold-start
claim: Three nodes that start at about the same moment form one cluster.
profiles: [nacos2]
cluster: {nodes: 3}
plan:
  - {at: 10s, for: 5s, fault: {kind: kill, on: [all]}}
load: {ephemeral_clients: 3, ephemeral_services: 1, operations_per_second: 1, read_share: 1, heartbeat_interval: 30s,
  timeout: 3s, observe_interval: 5s, warm_up: 4s}
lasts: 10m
bounds: {converge: 4m}
expect: {converged: holds, no-loss: holds}
