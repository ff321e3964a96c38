name: soak-6742-1920
claim: A correct registry keeps its promises.
# Subscribers move to n2, whose clock says that their tokens have expired.
seed: 657789
profiles: [nacos2]
cluster:
  nodes: 2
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
  ephemeral_services: 3
  protocol: grpc
  subscribers: 7
  read_share: 0.1
  timeout: 2s
  heartbeat_interval: 5s
  observe_interval: 250ms
  warm_up: 8s
  stop: 1m29.3s
  roll_calls: [{from: 1m16s, wait: 7s}]
  leaving: 1
plan:
  - {at: 11.4s, fault: {kind: clogged-link, sides: [[clients], [all]], optional: true}}
  - {at: 28.4s, fault: {kind: heal}}
  - {at: 41.5s, fault: {kind: crash, on: ['node:1']}}
  - {at: 41.7s, fault: {kind: cut, sides: [['node:1'], ['node:2']], optional: true}}
  - {at: 43.9s, fault: {kind: heal}}
  - {at: 49.1s, fault: {kind: restart, on: [victims]}}
  - {at: 50.2s, fault: {kind: clock-jump, on: ['node:2'], offset: 3h36m40s}}
lasts: 1m43s
expect:
  as-written: holds
  available: holds
  converged: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  pushed: holds
  running: holds
  scoped: holds
