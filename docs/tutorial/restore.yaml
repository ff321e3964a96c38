name: restore
claim: A node that restarts from a snapshot keeps its unhealthy instances.
profiles: [nacos2]
cluster: {nodes: 3, arguments: [--snapshot-every, "4"]}
# Nothing listens at the addresses that these clients register, so the health checks fail.
load: {persistent_clients: 12, persistent_services: 2, operations_per_second: 6, read_share: 0.5,
  timeout: 1s, warm_up: 3s, stop: 35s, observe_interval: 2s}
plan:
  - {at: 25s, for: 1s, fault: {kind: kill, on: [follower]}}
lasts: 50s
expect: {durable: holds, exercised: holds}
