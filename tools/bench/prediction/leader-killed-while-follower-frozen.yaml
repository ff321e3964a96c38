name: leader-killed-while-follower-frozen
claim: When the leader is killed while a follower is frozen in a long garbage collection, no acknowledged write or live instance is lost, and all nodes agree once both are back.
load: {timeout: 3s, random_nodes: false}
plan:
  - {at: 12s, fault: {kind: pause, on: [follower]}}
  - {at: 18s, fault: {kind: kill, on: [leader]}}
  - {at: 34s, fault: {kind: resume, on: [victims]}}
  - {at: 38s, fault: {kind: restart, on: [victims]}}
