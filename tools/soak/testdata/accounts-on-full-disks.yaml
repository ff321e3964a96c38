name: soak-6729-0396
claim: A correct registry keeps its promises.
# Full disks hold up the first election, and with it the accounts.
seed: 676319
profiles: [nacos2]
cluster:
  nodes: 3
  spares: 2
  zones:
    - {name: east, nodes: [1, 3, 5]}
    - {name: west, nodes: [2, 4]}
  zone_delay: 9ms
  disk: strict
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
      name: clients
      password: clients
load:
  ephemeral_clients: 9
  persistent_clients: 2
  ephemeral_services: 2
  persistent_services: 2
  protocol: grpc
  subscribers: 3
  operations_per_second: 30
  read_share: 0.7
  timeout: 1s
  heartbeat_interval: 5s
  observe_interval: 2s
  stop: 1m32.1s
plan:
  - {at: 200ms, fault: {kind: full-disk, on: ['node:3', 'node:2'], optional: true, room_bytes: 100}}
  - {at: 6s, fault: {kind: disk-repair, on: [victims]}}
  - {at: 6s, within: 200ms, fault: {kind: restart, on: [victims]}}
  - {at: 7.2s, fault: {kind: add-node, on: ['node:4']}}
  - {at: 42.9s, fault: {kind: clogged-link, optional: true}}
  - {at: 59.9s, within: 1.3s, fault: {kind: heal}}
  - {at: 1m11s, within: 2.1s, fault: {kind: cut, sides: [[others], ['node:2']], period: 14s, rejects: true}}
  - {at: 1m13.6s, fault: {kind: heal}}
lasts: 1m50s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  pushed: holds
  running: holds
  scoped: holds
  unblocked: holds
