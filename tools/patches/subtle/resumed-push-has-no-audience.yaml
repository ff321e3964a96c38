# A service changes while pushing is switched off for a second.
seed: 1
lasts: 60s
load:
  ephemeral_clients: 1
  operations_per_second: 3
  subscribers: 1
  scripted:
    - {name: watcher, protocol: grpc, node: n1, service: rare, ephemeral: true, actions: [{at: 9s, do: pushed}]}
    - {name: provider, protocol: grpc, node: n1, service: rare, ephemeral: true, number: 1,
       actions: [{at: 15s, do: register}]}
    - name: operator
      node: n1
      actions:
        - {at: 15s, do: send, request: "PUT /nacos/v1/ns/operator/switches?entry=pushEnabled&value=false"}
        - {at: 16s, do: send, request: "PUT /nacos/v1/ns/operator/switches?entry=pushEnabled&value=true"}
