# A node loses power just before it renames its new term into place, and a later election needs it.
seed: 1
load: {persistent_clients: 3, operations_per_second: 10}
plan:
  - {at: 12s, fault: {kind: kill, on: [leader]}}
  - {at: 12s, fault: {kind: crash-before-call, on: [follower], call: rename, delay: 5s}}
  - {at: 20s, fault: {kind: restart, on: [all]}}
