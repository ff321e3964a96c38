# A follower's disk stalls for longer than a read barrier waits, and clients are patient.
seed: 1
load: {persistent_clients: 6, operations_per_second: 10, timeout: 10s}
plan:
  - {at: 12s, for: 15s, fault: {kind: slow-disk, on: [follower], delay: 8s}}
