seed: 1
load:
  protocol: grpc
  ephemeral_clients: 4
  subscribers: 3
  variety: {providers: 4, consumers: 9}
lasts: 90s
