# One link is cut while gRPC clients change their instances.
seed: 1
load: {ephemeral_clients: 6, protocol: grpc, operations_per_second: 3}
plan:
  - {at: 12s, for: 50s, fault: {kind: partition, sides: [[n1], [n2]]}}
objectives: {change_delay: 25s}
