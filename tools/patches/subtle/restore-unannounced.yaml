cluster: {arguments: [--snapshot-every=32]}
load:
  persistent_clients: 4
  ephemeral_clients: 2
  scripted:
    - {name: provider, node: n1, service: rare, number: 1, actions: [{at: 10s, do: register}, {at: 22s, do: deregister}]}
    - {name: reader, node: n3, service: rare, actions: [{at: 12s, do: observe, every: 1s, until: 100s}]}
plan:
  - {at: 15s, for: 30s, fault: {kind: isolate, on: [n3]}}
