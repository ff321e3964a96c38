# After a power cut, an agent of Consul 1.12.9 registers an instance again that was deregistered. See searches.md.
cluster: {disk: strict}
load: {ephemeral_clients: 4, ephemeral_services: 1, persistent_clients: 6, persistent_services: 1,
  operations_per_second: 6, stop: 20s}
plan:
  - {at: 21s, fault: {kind: crash, on: [all]}}
  - {at: 23s, fault: {kind: restart, on: [victims]}}
lasts: 90s
expect: {no-ghost: holds, as-written: holds}
