# A disk fills up in the middle of an entry, is freed, and the node restarts later.
seed: 1
load: {persistent_clients: 3, operations_per_second: 10}
plan:
  - {at: 12s, for: 2s, fault: {kind: full-disk, on: [n2], room_bytes: 100}}
  - {at: 20s, for: 2s, fault: {kind: kill, on: [n2]}}
