# Each kind of client that may run on any target.
lasts: 12s
expect: {running: holds}
load:
  namespace: prod
  ephemeral_clients: 3
  ephemeral_services: 2
  persistent_clients: 2
  persistent_services: 1
  subscribers: 1
  failover_probe: 500ms
  warm_up: 0s
  stop: 11s
  timeout: 10s
  operations_per_second: 20
  steady_calls: {interval: 1s, roaming_interval: 1s, hold: 1s, subscribers: true, deaths: true}
  silences: [{client: 1, from: 5s}]
  variety: {scopes: true, canary_at: 1s}
