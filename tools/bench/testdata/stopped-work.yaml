name: stopped-work
claim: The node finishes all kinds of work.
cluster: {nodes: 3, spares: 1, settings: {nacos.naming.clean.empty-service.interval: "5000"}}
load:
  ephemeral_clients: 6
  persistent_clients: 6
  servers: 3
  operations_per_second: 20
  stop: 10s
  scripted:
    - name: operator
      node: 1
      actions:
        - {at: 5s, do: send, request: "GET /nacos/v1/ns/instance/list?serviceName=web&clientIP=198.18.0.9&udpPort=9"}
        - at: 6s
          do: send
          request: POST /nacos/v1/ns/instance
          body: serviceName=web&ip=198.18.0.1&port=80&metadata=preserved.heart.beat.timeout%3D20000
        - {at: 9s, do: send, request: "PUT /nacos/v1/ns/instance?serviceName=web&ip=198.18.0.1&port=80&weight=2"}
        - at: 9s
          do: send
          request: PUT /nacos/v1/ns/cluster?serviceName=web&clusterName=DEFAULT&checkPort=80
          body: useInstancePort4Check=true&healthChecker={"type":"NONE"}
        - {at: 9s, do: send, request: "GET /nacos/v1/ns/instance?serviceName=web&ip=198.18.0.1&port=80"}
    - name: frozen
      protocol: grpc
      node: 2
      actions:
        - at: 5s
          do: send
          request: SubscribeServiceRequest
          body: '{"namespace": "public", "groupName": "DEFAULT_GROUP", "serviceName": "web", "subscribe": true}'
          freeze: 60s
    - {name: patient, protocol: grpc, node: 3, service: empty, actions: [{at: 5s, do: pushed}]}
    - name: leaver
      protocol: grpc
      node: 1
      service: jobs
      ephemeral: true
      number: 1
      actions: [{at: 13s, do: register}, {at: 50s, do: register, weight: 2}, {at: 55s, do: silent, hang_up: true}]
plan:
  - {at: 12s, fault: {kind: cut, sides: [["node:1"], ["node:3"]]}}
  - {at: 19s, fault: {kind: heal}}
  - {at: 45s, fault: {kind: add-node, on: ["node:4"]}}
lasts: 130s
expect: {asserted: holds}
