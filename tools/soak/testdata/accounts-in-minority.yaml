name: accounts-in-minority
claim: A correct registry keeps its promises.
seed: 521190
profiles: [nacos1]
cluster:
  nodes: 3
  arguments: [--snapshot-every, "64"]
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
  ephemeral_clients: 4
  persistent_clients: 4
  ephemeral_services: 2
  persistent_services: 3
  protocol: http
  operations_per_second: 6.3
  read_share: 0.5
  timeout: 3s
  heartbeat_interval: 2s
  observe_interval: 250ms
  warm_up: 2s
  stop: 1m16s
  rewrite_all: true
  leaving: 1
  silences:
    - {client: 1, from: 29.8s}
    - {client: 3, from: 29.5s, hang_up: true}
plan:
  - {at: 17.9s, fault: {kind: crash, on: [all]}}
  - {at: 18.6s, fault: {kind: pause, on: ['node:3', 'node:1'], optional: true}}
  - {at: 24.2s, within: 2.6s, fault: {kind: partition, sides: [['node:2'], [others]], optional: true, port: 7848}}
  - {at: 28.9s, fault: {kind: restart, on: [victims]}}
  - {at: 36.6s, fault: {kind: resume, on: [victims]}}
lasts: 1m38s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  kept: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  running: holds
  scoped: holds
