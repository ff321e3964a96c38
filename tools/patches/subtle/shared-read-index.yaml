seed: 1
load: {ephemeral_clients: 2, persistent_clients: 12, persistent_services: 1, operations_per_second: 60}
plan:
  - {at: 12s, fault: {kind: slow-link, sides: [[follower], [others]], delay: 150ms}}
  - {at: 35s, fault: {kind: heal}}
