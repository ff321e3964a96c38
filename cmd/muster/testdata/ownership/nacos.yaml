# Each kind of client and action that may run on a target with Nacos's API. All names are also the user's.
lasts: 12s
expect: {running: holds}
load:
  namespace: prod
  ephemeral_clients: 4
  instances_per_client: 2
  ephemeral_services: 2
  persistent_clients: 2
  persistent_services: 1
  subscribers: 2
  servers: 1
  servers_also_in: staging
  failover_probe: 500ms
  warm_up: 0s
  stop: 11s
  heartbeat_interval: 1s
  timeout: 10s
  operations_per_second: 20
  steady_calls: {interval: 1s, roaming_interval: 1s, hold: 1s, subscribers: true, deaths: true}
  silences: [{client: 1, from: 5s}]
  variety: {scopes: true, canary_at: 1s, probe: none, grpc_share: 0.5, newest_api: 3, full_heartbeats: true}
  scripted:
    - {name: a, node: 1, service: staging, actions: [{at: 1s, do: create-namespace}, {at: 2s, do: delete-namespace}]}
    - {name: b, node: 1, service: deleted, actions: [{at: 1s, do: delete-namespace}, {at: 2s, do: create-namespace}]}
    - {name: c, node: 1, service: kept, actions: [{at: 1s, do: create-namespace}, {at: 2s, do: list-namespaces}]}
    - {name: d, node: 1, service: created, actions: [{at: 1s, do: create-namespace}]}
    - {name: e, node: 1, service: hidden, number: 1, actions: [{at: 1s, do: register, disabled: true}]}
    - name: f
      node: 1
      service: check
      number: 2
      actions: [{at: 1s, do: register}, {at: 2s, do: deregister}, {at: 3s, do: delete-service, every: 1s, until: 11s}]
    - name: g
      node: 1
      service: orders
      ephemeral: true
      number: 3
      actions:
        - {at: 1s, do: pushed}
        - {at: 1s, do: register}
        - {at: 2s, do: beat}
        - {at: 2s, do: observe}
        - {at: 4s, do: silent}
