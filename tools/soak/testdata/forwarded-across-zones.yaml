name: soak-6736-0239
claim: A correct registry keeps its promises.
# A persistent write takes three round trips of 700 ms, and forwarding times out after 2 s.
seed: 940590
profiles: [nacos1]
cluster:
  nodes: 3
  zones:
    - {name: east, nodes: [1, 3]}
    - {name: west, nodes: [2]}
  zone_delay: 700ms
  zone_links:
    - {between: [east, west], delay: 350ms}
  disk: strict
load:
  ephemeral_clients: 8
  persistent_clients: 1
  instances_per_client: 2
  ephemeral_services: 4
  persistent_services: 1
  protocol: http
  operations_per_second: 3.2
  read_share: 0.1
  timeout: 3s
  heartbeat_interval: 4s
  observe_interval: 1.5s
  failover_probe: 700ms
  warm_up: 2s
  stop: 31.3s
  servers: 4
  outages:
    - {server: 1, from: 5.6s}
    - {server: 2, from: 7.1s}
  scripted:
    - {name: script-1, node: 1, service: script-1, number: 1, owner: 2, actions: [{at: 8.4s, do: register}, {at: 9.4s, do: pushed}]}
    - {name: script-2, node: 2, service: script-2, number: 2, actions: [{at: 9.4s, do: register, weight: 2, version: v2}, {at: 20.6s, do: deregister}, {at: 21.6s, do: delete-service}]}
  variety:
    rivals: 3
    rival_pace: 2.2s
