# A subscribed service is empty until it is cleaned up, and then gets an instance again.
seed: 1
lasts: 160s
load:
  ephemeral_clients: 1
  operations_per_second: 1
  scripted:
    - {name: watcher, protocol: grpc, node: n1, service: rare, ephemeral: true, actions: [{at: 9s, do: pushed}]}
    - name: provider
      protocol: grpc
      node: n1
      service: rare
      ephemeral: true
      number: 1
      actions: [{at: 10s, do: register}, {at: 14s, do: deregister}, {at: 135s, do: register}]
  subscribers: 1
