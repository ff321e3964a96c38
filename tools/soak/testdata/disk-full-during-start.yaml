name: disk-full-during-start
claim: A correct registry keeps its promises.
seed: 1
load: {ephemeral_clients: 6, operations_per_second: 4}
plan:
  - {at: 13s, fault: {kind: kill, on: [all]}}
  - {at: 14s, fault: {kind: restart, on: [victims]}}
  - {at: 14s, fault: {kind: full-disk, on: ["node:2"], room_bytes: 0}}
  - {at: 61s, fault: {kind: disk-repair, on: [victims]}}
  - {at: 61s, fault: {kind: isolate, on: ["node:2"]}}
