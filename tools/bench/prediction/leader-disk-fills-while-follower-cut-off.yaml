name: leader-disk-fills-while-follower-cut-off
claim: When logs fill the leader's disk while a follower is cut off, no acknowledged write is lost, and the cluster serves again once space is freed and the network is back.
load: {timeout: 3s, random_nodes: false}
plan:
  - {at: 12s, fault: {kind: isolate, on: [follower]}}
  - {at: 16s, fault: {kind: full-disk, on: [leader], room_bytes: 0}}
  - {at: 30s, fault: {kind: heal}}
  - {at: 38s, fault: {kind: disk-repair, on: [victims]}}
