seed: 1
load: {protocol: grpc, ephemeral_clients: 3, operations_per_second: 30, read_share: 0.1}
bounds: {sync: 3s}
lasts: 60s
