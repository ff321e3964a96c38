seed: 1
# All memory is lost, and the next heartbeat is 50 s away.
load: {ephemeral_clients: 7, persistent_clients: 2, subscribers: 3, lease: 180s, unhealthy_after: 120s, heartbeat_interval: 55s, operations_per_second: 5, read_share: 0.97}
plan:
  - {at: 15s, fault: {kind: crash, on: [all]}}
  - {at: 18s, fault: {kind: restart, on: [all]}}
