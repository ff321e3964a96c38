# Each client finds its connection closed when it resumes. That is no failure of the node.
seed: 1
cluster: {nodes: 1}
load:
  protocol: grpc
  ephemeral_clients: 3
  heartbeat_interval: 10s
  steady_calls: {interval: 0s}
  leaving: 0
  silences:
    - {client: 1, from: 15s, for: 40s}
    - {client: 2, from: 30s, for: 40s}
expect: {available: holds}
