name: failing-switch-then-one-way-leader
claim: When a failing switch first drops a quarter of the packets between the leader and its peers and then all that the leader sends to them, no acknowledged write or live instance is lost.
load: {timeout: 3s, random_nodes: false}
plan:
  - {at: 10s, fault: {kind: lossy-link, sides: [[leader], [others]], share: 0.25}}
  - {at: 20s, fault: {kind: cut, sides: [[leader], [others]]}}
  - {at: 44s, fault: {kind: heal}}
