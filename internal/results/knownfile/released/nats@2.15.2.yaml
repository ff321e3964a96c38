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
# With sync_interval: always, a replicated stream syncs its Raft log instead of its own files. But newMsgBlockForWrite
# creates each new file of the log without syncing the folder. Writes are lost if two servers lose such a file. Of 24
# runs of docs/findings/nats-lost-key.json, 13 fail, and none does with a checkout that calls syncDir there. A review of
# nats#8424 notes the same gap for the stream's own files. A stored copy of the tracker had no report about the log.
- name: nats#log-folder
  reason: A server does not sync the name of a new file of its Raft log, so a power cut can lose acknowledged writes.
  kind: wrong
  properties: [durable, converged, no-loss, no-ghost, as-written]
  symptoms: [lost-write, stale-read, missing-instance, dead-instance]
  since: {faults: [crash, torn-crash], within: 2m, lost: /_js_/S-*.blk vanished}
  disk: strict
- name: nats#log-folder/stays
  reason: The same bug as nats#log-folder. A replica keeps what the others have lost, or lacks what they have.
  kind: stuck
  properties: [durable, converged, no-loss, no-ghost, as-written]
  symptoms: [lost-write, stale-read, missing-instance, dead-instance, disagreement]
  since: {faults: [crash, torn-crash], within: 2m, lost: /_js_/S-*.blk vanished}
  disk: strict
