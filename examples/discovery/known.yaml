# A node sends a deregistration to each peer once. A peer that misses it keeps the instance until that expires. But it
# also expects heartbeats from that instance, so a few such instances switch its self-preservation on, which then keeps
# them for up to an hour. See missed-deregistration.yaml, in which all nodes show it, on both sides of the cut.
- name: discovery#missed-deregistration
  reason: A node that misses deregistrations during a cut keeps the instances, because they start its self-preservation.
  kind: stuck
  properties: [converged, no-ghost]
  symptoms: [dead-instance]
  since: {faults: [isolate, partition, cut], within: 4m}
  logged: discovery is protected
  at_most: 62m
- name: discovery#missed-deregistration/ends
  reason: The same bug as discovery#missed-deregistration. Further heartbeats have ended the self-preservation.
  kind: late
  properties: [converged, no-ghost]
  symptoms: [dead-instance]
  since: {faults: [isolate, partition, cut], within: 4m}
  logged: discovery is protected
  at_most: 62m
# A node replicates a heartbeat, and registers the instance at each peer that does not know it. See late-heartbeat.yaml.
- name: discovery#late-heartbeat
  reason: After a pause, a node handles an old heartbeat before the deregistration, and so restores it at its peers.
  kind: wrong
  properties: [no-ghost, as-written]
  symptoms: [lost-write]
  since: {faults: [pause], at_least: 3s, within: 90s, shown_by: others, logged: response code(-404)}
