# A node rejoins with an empty and slow disk, and the leader dies later.
seed: 1
load: {persistent_clients: 3, operations_per_second: 10}
plan:
  - {at: 12s, for: 2s, fault: {kind: wipe-disk, on: [n3]}}
  - {at: 13s, for: 12s, fault: {kind: slow-disk, on: [n3], delay: 400ms}}
  - {at: 50s, for: 45s, fault: {kind: kill, on: [leader]}}
