# The nodes keep silent HTTP instances, and the only HTTP client is a script in a gRPC load.
cluster:
  settings: {nacos.naming.expireInstance: false}
load:
  protocol: grpc
  ephemeral_clients: 2
  operations_per_second: 1
  observe_interval: 1s
  stop: 70s
  scripted:
    - name: script
      node: 1
      service: kept
      ephemeral: true
      number: 1
      actions: [{at: 10s, do: register}, {at: 16s, do: silent}]
plan: []
seed: 1
