# A follower installs a snapshot, and restarts before it takes one of its own.
seed: 1
cluster: {arguments: [--snapshot-every=64]}
load: {persistent_clients: 6, operations_per_second: 20, read_share: 0.1, stop: 36s}
plan:
  - {at: 10s, for: 20s, fault: {kind: kill, on: [n3]}}
  - {at: 30500ms, for: 1s, fault: {kind: kill, on: [n3]}}
