seed: 1
cluster: {arguments: [--sync-clients=4]}
load: {ephemeral_clients: 16, persistent_clients: 2, read_share: 0.95}
plan:
  - {at: 20s, fault: {kind: kill, on: [follower]}}
  - {at: 50s, fault: {kind: restart, on: [victims]}}
