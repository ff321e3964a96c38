# The open bugs of muster's node. Each has a scenario of the same name in this folder.
- name: writes-in-one-instant
  reason: Nodes that are cut off from each other can misorder a registration and a deregistration milliseconds apart.
  kind: late
  properties: [no-ghost]
  after: [isolate]
  at_most: 20s
- name: update-after-clock-jump
  reason: A node refused to update a live ephemeral instance after its clock had jumped; the cause is not known.
  kind: wrong
  properties: [steady]
  since: {faults: [clock-jump], within: 0s, shown_by: targets}
  max_nodes: 1
  at_most: 1s
