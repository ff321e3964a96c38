# The leader's disk hangs. The other two members are a healthy majority, and must keep every live instance.
load: {ephemeral_clients: 6, ephemeral_services: 1, persistent_clients: 1, persistent_services: 1,
  operations_per_second: 2}
plan:
  - {at: 10s, fault: {kind: slow-disk, on: [leader], delay: 20s}}
  - {at: 13s, fault: {kind: disk-repair, on: [victims]}}
lasts: 65s
expect: {no-loss: holds, as-written: holds}
