# A member of etcd receives a snapshot, and loses power. It then lacks writes, or cannot start. See searches.md.
cluster: {disk: strict, settings: {snapshot-count: 25, snapshot-catchup-entries: 1, ETCD_VERIFY: none}}
load: {ephemeral_clients: 3, ephemeral_services: 1, persistent_clients: 3, persistent_services: 1,
  operations_per_second: 6, stop: 30s}
plan:
  - {at: 12s, fault: {kind: isolate, on: [node:1], rejects: true}}
  - {at: 20s, fault: {kind: heal}}
  - {at: 21s, fault: {kind: crash, on: [node:1]}}
  - {at: 22s, fault: {kind: restart, on: [node:1]}}
lasts: 70s
