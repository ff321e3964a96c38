seed: 1
plan:
  - {at: 15s, fault: {kind: full-disk, on: [n2], room_bytes: 1000}}
  - {at: 25s, fault: {kind: disk-repair, on: [n2]}}
  - {at: 35s, fault: {kind: kill, on: [n2]}}
  - {at: 38s, fault: {kind: restart, on: [n2]}}
