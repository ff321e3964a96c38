# A node has no gRPC connection for a while; a later client's machine dies.
seed: 1
lasts: 90s
load:
  ephemeral_clients: 2
  operations_per_second: 3
  silences: [{client: e1, from: 20s}]
  steady_calls: {interval: 0s}
  scripted:
    - name: first
      protocol: grpc
      node: n1
      service: rare
      ephemeral: true
      number: 1
      actions: [{at: 9s, do: register}, {at: 12s, do: silent, hang_up: true}]
    - name: second
      protocol: grpc
      node: n1
      service: rare
      ephemeral: true
      number: 2
      actions: [{at: 22s, do: register}, {at: 26s, do: silent}]
