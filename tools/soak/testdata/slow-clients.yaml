name: slow-clients
claim: A correct registry keeps its promises.
seed: 700487
profiles: [nacos2]
cluster:
  nodes: 1
  arguments: [--snapshot-every, "16"]
  disk: strict
  unsynced_start: true
load:
  ephemeral_clients: 8
  persistent_clients: 4
  ephemeral_services: 2
  persistent_services: 2
  subscribers: 5
  operations_per_second: 1
  read_share: 0.2
  timeout: 1.3s
  heartbeat_interval: 5s
  observe_interval: 3s
  failover_probe: 1.1s
  stop: 56.3s
  leaving: 3
  silences:
    - {client: 8, from: 48s, for: 8.8s}
  servers: 4
  servers_also_in: second
  outages:
    - {server: 2, from: 53.5s}
    - {server: 3, from: 4.8s}
    - {server: 4, from: 33.3s, for: 29.4s}
  variety:
    probe: http
plan:
  - {at: 17.4s, within: 1.7s, fault: {kind: slow-link, sides: [[clients], [all]], optional: true, delay: 860ms}}
  - {at: 47.4s, fault: {kind: heal}}
  - {at: 52.5s, within: 500ms, fault: {kind: duplicating-link, optional: true, share: 0.29}}
  - {at: 56.2s, fault: {kind: heal}}
lasts: 1m47s
expect:
  as-written: holds
  available: holds
  durable: holds
  kept: holds
  linearizable: holds
  monotonic-reads: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  probed: holds
  pushed: holds
  released: holds
  running: holds
  scoped: holds
  unblocked: holds
