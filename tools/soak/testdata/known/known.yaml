# The open bugs of muster's node. Each has a scenario of the same name in this folder.
- name: writes-in-one-instant
  reason: Nodes that are cut off from each other can misorder a registration and a deregistration milliseconds apart.
  kind: late
  properties: [no-ghost]
  after: [isolate]
  at_most: 20s
