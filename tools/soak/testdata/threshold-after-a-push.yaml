# After the heal, n1 pushes a list before it learns of a new protect threshold, which is not pushed.
name: explored
claim: The registry keeps its promises under these faults, and recovers from them.
seed: 396473
profiles: [nacos2]
cluster:
  nodes: 3
  arguments: [--snapshot-every, "4"]
  settings:
    n2/nacos.core.protocol.distro.data.sync.delayMs: "2"
    n2/nacos.naming.push.pushTaskTimeout: "1226"
    n2/report-every: 1312ms
    n3/nacos.core.protocol.distro.data.sync.delayMs: "51"
    n3/nacos.naming.push.pushTaskTimeout: "355"
    n3/report-every: 1113ms
    nacos.core.protocol.distro.data.sync.delayMs: "1"
    nacos.naming.push.pushTaskTimeout: "3300"
    report-every: 500ms
  unsynced_start: true
  accounts:
    file: |
      {
        "secret_key": "bXVzdGVyJ3MgYWNjb3VudHMgaW4gc2NlbmFyaW9zISE=", "token_seconds": 12, "identity": {"key": "muster-member", "value": "known"},
        "users": [
          {"name": "nacos", "password": "$2a$04$Tc.1F87mt2Qk.R6NlWQe2uh7ttT4eyApAecoLFDGICRksKZWe2VQW", "roles": ["ROLE_ADMIN"]},
          {"name": "clients", "password": "$2a$04$aHVy0QizVyXiwfvrDlKwn.R7EwAmV7qoUph/beYJEDYtTL7HMJDnO", "roles": ["publishers"]}
        ],
        "roles": [{"name": "publishers", "permissions": [{"resource": ":*:naming/*", "action": "rw"}]}]
      }
    login:
      name: nacos
      password: nacos
load:
  persistent_clients: 8
  persistent_services: 2
  protocol: grpc
  operations_per_second: 1
  read_share: 0.5
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 3.5s
  warm_up: 4s
  stop: 1m3s
  variety:
    scopes: true
    providers: 7
    consumers: 6
    operators: 2
    pace: 7s
    canary_at: 1m20.1s
    rivals: 6
    rival_pace: 12s
    sparse: true
    watchers: true
    maintenance: 500ms
    newest_api: 3
    retries: true
    subscribing: true
    patches: true
    omissions: true
    extremes: true
plan:
  - {at: 5s, fault: {kind: slow-link, delay: 2ms}}
  - {at: 5s, fault: {kind: slow-disk, on: [others], delay: 10ms}}
  - {at: 11.15s, fault: {kind: zone, on: [any]}}
  - {at: 1m0s, fault: {kind: heal}}
  - {at: 1m0s, fault: {kind: disk-repair, on: [victims]}}
lasts: 1m28.1s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  pushed: holds
  scoped: holds
  services: holds
  spread: holds
  unblocked: holds
bounds:
  unhealthy_after: 20s
  removed_after: 20s
  expiry_slack: 13s
  min_operations: 10
