seed: 1
load:
  protocol: grpc
  ephemeral_clients: 8
  silences:
    - {client: e1, from: 15s, for: 22s}
    - {client: e1, from: 55s}
    - {client: e2, from: 15s, for: 23s}
    - {client: e2, from: 55s}
    - {client: e3, from: 15s, for: 24s}
    - {client: e3, from: 55s}
lasts: 120s
