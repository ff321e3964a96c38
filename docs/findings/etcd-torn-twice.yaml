# A member of etcd repairs its torn log, loses power again, and cannot start. See searches.md.
load: {persistent_clients: 3, persistent_services: 1, operations_per_second: 8, read_share: 0.1, timeout: 250ms,
  warm_up: 4s, stop: 12s, subscribers: 0, variety: {ballast: true}}
plan:
  - {at: 6s, fault: {kind: torn-crash, on: [node:1]}}
  - {at: 8.1s, fault: {kind: restart, on: [node:1]}}
  - {at: 9s, fault: {kind: torn-crash, on: [node:1]}}
  - {at: 11.1s, fault: {kind: restart, on: [node:1]}}
lasts: 13s
expect: {running: holds}
