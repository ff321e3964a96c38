# An owner loses power, and clients wait for less than a second.
seed: 1
load: {ephemeral_clients: 9, operations_per_second: 0, leaving: 0, timeout: 800ms, heartbeat_interval: 2s}
plan:
  - {at: 15s, for: 40s, fault: {kind: crash, on: [n3]}}
objectives: {failed_heartbeats: 20}
