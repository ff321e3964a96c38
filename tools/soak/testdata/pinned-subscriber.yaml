seed: 1
load:
  ephemeral_clients: 3
  scripted:
    - {name: w, protocol: grpc, node: 2, pinned: true, service: orders, ephemeral: true, actions: [{at: 3s, do: pushed}]}
    - {name: p, node: 1, number: 1, service: orders, ephemeral: true, actions: [{at: 4s, do: register}, {at: 60s, do: deregister}]}
plan:
  - {at: 15s, fault: {kind: kill, on: ['node:2']}}
lasts: 100s
