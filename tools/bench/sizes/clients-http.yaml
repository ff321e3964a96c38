name: clients-http
claim: With 10,000 instances, killing the leader loses no live instance.
profiles: [nacos2]
cluster: {nodes: 3}
load: {ephemeral_clients: 10000, instances_per_client: 1, ephemeral_services: 250, subscribers: 500, protocol: http,
  operations_per_second: 20, read_share: 0.5, timeout: 3s, heartbeat_interval: 5s, observe_interval: 5s,
  warm_up: 8s, stop: 60s}
plan:
  - {at: 35s, fault: {kind: kill, on: [leader]}}
lasts: 75s
expect: {no-loss: holds, kept: holds, converged: holds, no-ghost: holds, pushed: holds, available: holds}
