seed: 958304
# n3 learns of an update but not of the deregistration that follows within a second, and offers its copy to n1.
profiles: [nacos1]
cluster: {nodes: 3, arguments: [--snapshot-every, "256"]}
plan:
  - {at: 11.7s, fault: {kind: clogged-link, sides: [['node:2'], ['node:3']]}}
