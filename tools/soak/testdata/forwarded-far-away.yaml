name: soak-6735-1562
# A persistent write goes from the leader to a distant responsible node, and back.
seed: 315168
cluster:
  nodes: 3
  zones:
    - {name: east, nodes: [1, 3]}
    - {name: west, nodes: [2]}
  zone_delay: 760ms
  disk: ext4
plan:
  - {at: 11.3s, fault: {kind: clock-offset, on: ['node:2', 'node:1'], offset: 140ms}}
