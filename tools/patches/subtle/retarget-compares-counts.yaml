# A member is replaced by another in one step.
seed: 1
load: {ephemeral_clients: 4, operations_per_second: 2}
plan:
  - {at: 12s, fault: {kind: replace-node, sides: [[n3], [n4]]}}
