seed: 1
# A stream of registrations that never beat, while their owner leaves the cluster.
profiles: [nacos1]
cluster: {nodes: 4}
load:
  ephemeral_clients: 2
  operations_per_second: 5
  scripted:
    - {name: spray, node: 1, service: orphans, ephemeral: true, number: 1, actions: [{at: 10s, do: register, every: 1s, until: 45s}]}
    - {name: eye, node: 2, service: orphans, ephemeral: true, actions: [{at: 9s, do: pushed}, {at: 10s, do: observe, every: 2s, until: 80s}]}
plan:
  - {at: 30s, fault: {kind: remove-node, on: ["node:4"]}}
