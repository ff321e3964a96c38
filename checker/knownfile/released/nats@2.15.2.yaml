# An isolated leader appends writes that it cannot commit. After the heal, it discards only one in each attempt to catch
# up, and logs "Expected first catchup entry to be a snapshot". If it is needed for a majority, the stream takes no
# writes meanwhile. The outage grows with the number of such writes, so no tolerance excuses it.
- name: nats#catch-up
  reason: A former leader discards one uncommitted entry about every 2 s, and serves old values until it is done.
  kind: late
  properties: [durable, converged, no-loss, no-ghost, kept, spread, expiry, as-written, available]
  symptoms: [stale-read, missing-instance, dead-instance, disagreement, outage]
  # Any replica may answer a read, so every node can show it.
  since:
    faults: [isolate, zone, partition, cut, clogged-link]
    within: 4m
    logged: Expected first catchup entry to be a snapshot
  at_most: 4m
# When a replica gets a snapshot, processSnapshotDeletes removes the messages that the leader no longer has. Only then
# does it ask for the newer ones, and it keeps answering direct gets. If no leader sends them, it lacks every key that
# was rewritten meanwhile. A stored copy of the tracker had no report; nats#4171 guards only a restarted server.
- name: nats#partial-catch-up
  reason: A replica drops the keys that a snapshot has replaced before it has their new values, and still answers reads.
  kind: wrong
  properties: [durable, no-loss, as-written]
  symptoms: [lost-write, missing-instance]
  since:
    faults: [isolate, zone, partition, cut, clogged-link]
    within: 30s
    logged: "KV_muster' stalled"
  at_most: 30s
# During a cut, a server finds a watch's consumer idle, and its request to delete that is lost. deleteNotActive repeats
# the request half a minute or more later, and does not check for new interest. The watch is then silent until the
# library misses its heartbeats. A run fails if it ends before that. A stored copy of the tracker had no report.
- name: nats#late-cleanup
  reason: A server repeats its request to delete an idle consumer after that has become active again.
  kind: stuck
  properties: [pushed]
  symptoms: [disagreement, stale-read]
  since:
    faults: [isolate, zone, partition, cut, clogged-link]
    within: 4m
    logged: not cleaned up, retrying
  max_nodes: 0
  at_most: 20s
# The new consumer gets only each key's last value.
- name: nats#late-cleanup/skipped
  reason: A watch skips the changes that were overwritten while a server had deleted its consumer.
  kind: wrong
  properties: [pushed]
  symptoms: [stale-read]
  since:
    faults: [isolate, zone, partition, cut, clogged-link]
    within: 4m
    logged: not cleaned up, retrying
  max_nodes: 0
  at_most: 20s
