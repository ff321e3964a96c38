# A node is cut off for minutes by a firewall that rejects.
seed: 1
load: {ephemeral_clients: 4, operations_per_second: 2}
plan:
  - {at: 12s, for: 170s, fault: {kind: isolate, on: [n3], rejects: true}}
