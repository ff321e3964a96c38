name: broken-contracts
claim: The parts of the node keep their contracts.
cluster: {nodes: 3, arguments: [--snapshot-every, "8"], settings: {cached-entries: "1"}}
load:
  ephemeral_clients: 6
  persistent_clients: 3
  operations_per_second: 20
  stop: 15s
  scripted:
    - {name: dead, node: 1, service: jobs, number: 1, actions: [{at: 5s, do: register}, {at: 45s, do: register}]}
    - name: slow
      protocol: grpc
      node: 2
      actions:
        - at: 8s
          do: send
          request: SubscribeServiceRequest
          body: '{"namespace": "public", "groupName": "DEFAULT_GROUP", "serviceName": "ephemeral-1", "subscribe": true}'
          freeze: 4s
plan:
  - {at: 12s, fault: {kind: clock-jump, on: ["node:1"], offset: -1m}}
lasts: 90s
expect: {asserted: holds}
