# A node with gRPC clients stays dead for minutes, while its clients go on elsewhere.
seed: 1
load: {ephemeral_clients: 6, protocol: grpc, operations_per_second: 1}
plan:
  - {at: 15s, for: 150s, fault: {kind: kill, on: [n3]}}
objectives: {listed_twice: 20s}
