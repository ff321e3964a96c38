- name: repeats
  claim: A request counts even if it looks redundant.
  cluster: {nodes: 3}
  load:
    ephemeral_clients: 3
    servers: 5
    servers_also_in: staging
    outages: [{server: 1, from: 10s}, {server: 2, from: 10s}]
    stop: 70s
    observe_interval: 2s
    variety: {repeats: true, batchers: 4, providers: 5, consumers: 18, operators: 3, pace: 600ms,
      grpc_share: 1, probe: mixed}
  plan:
    - {at: 5s, fault: {kind: slow-link, sides: [[follower], [others]], delay: 100ms}}
    - {at: 60s, fault: {kind: heal}}
  lasts: 95s
  expect: {no-ghost: holds, pushed: holds, probed: holds, asserted: holds}
- name: returns
  claim: An instance can return as it was.
  cluster: {nodes: 3}
  load:
    ephemeral_clients: 3
    stop: 60s
    observe_interval: 2s
    variety: {repeats: true, providers: 12, pace: 1s}
  lasts: 75s
  expect: {durable: holds}
- name: rivals
  claim: A repeated write replaces that of another client.
  cluster: {nodes: 3}
  load:
    ephemeral_clients: 3
    variety: {repeats: true, rivals: 6, rival_pace: 400ms}
  lasts: 30s
  expect: {linearizable: holds}
- name: forwarded-error
  claim: An error keeps its status when it is forwarded.
  cluster: {nodes: 3}
  load:
    persistent_clients: 3
    scripted: # the responsible node refuses an instance of the other kind
      - {name: mistaken, node: 1, owner: 2, service: persistent-1, ephemeral: true, number: 1,
        actions: [{at: 15s, do: register}]}
  lasts: 20s
  expect: {well-formed: holds}
- name: streams
  claim: A connection keeps its instances when it replaces its stream.
  cluster: {nodes: 3}
  load:
    ephemeral_clients: 3
    scripted:
      - name: provider
        node: 1
        protocol: grpc
        actions:
          - at: 16s
            do: send
            request: InstanceRequest
            body: '{"type": "registerInstance", "namespace": "public", "groupName": "DEFAULT_GROUP",
              "serviceName": "jobs", "instance": {"ip": "198.18.0.2", "port": 80}}'
          - {at: 17s, do: send, request: ConnectionSetupRequest}
      - name: reader
        node: 2
        actions: [{at: 23s, do: send, request: "GET /nacos/v1/ns/instance/list?serviceName=jobs"}]
  lasts: 30s
  expect: {answers: holds}
