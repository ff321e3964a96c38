- name: etcd#20426
  reason: A check that only ETCD_VERIFY turns on fails when a leader sends a snapshot.
  kind: wrong
  properties: [running]
  subject: "exit status …, panic: …) isn't equal to snapshot index …) [recovered], in zapcore.CheckWriteAction.OnWrite()"
# A member that receives a snapshot renames it to member/snap/db in OpenSnapshotBackend, and does not sync that folder,
# also in 3.7.5. If a power cut undoes the rename, the old database returns, and already has the snapshot's consistent
# index. The member logs "Skipping snapshot backend", and lacks the writes in between, also in linearizable reads.
# Common file systems keep these names. etcd#22340 reports the missing sync of an earlier rename in that folder.
- name: etcd#snapshot-rename
  reason: A member does not sync the rename of a received database, so a power cut can bring the old one back.
  kind: wrong
  properties: [linearizable, durable, converged, no-loss, no-ghost, as-written]
  symptoms: [lost-write, stale-read, missing-instance, dead-instance]
  since: {faults: [crash, torn-crash], within: 2m, shown_by: targets}
  logged: applying snapshot
  max_nodes: 1
  disk: strict
- name: etcd#snapshot-rename/stays
  reason: The same bug as etcd#snapshot-rename. That member never gets the missing writes.
  kind: stuck
  properties: [durable, converged, no-loss, no-ghost, expiry, as-written]
  symptoms: [lost-write, stale-read, missing-instance, dead-instance, disagreement]
  since: {faults: [crash, torn-crash], within: 2m, shown_by: targets}
  logged: applying snapshot
  max_nodes: 1
  disk: strict
- name: etcd#snapshot-file
  reason: A member does not sync the name of a snapshot's file, and cannot read its log if a power cut loses that.
  kind: wrong
  properties: [running]
  subject: >-
    exit status …: failed to read WAL, cannot be repaired: wal: slice bounds out of range, snapshot[Index: …, Term: …,
    current entry[Index: …, Term: …, len(ents): …
  since: {faults: [crash, torn-crash], shown_by: targets}
  disk: strict
# Raft's streams are meant to have a read timeout of 5 s (etcd#1770). transport.NewTimeoutTransport sets it in
# Transport.Dial, which Go ignores, because DialContext is set too. So a member keeps its dead streams, and resumes up
# to as long after a cut as the cut has lasted. The sources of 3.5.37, 3.6.18 and 3.7.5 are the first that set the
# timeouts in DialContext. A stored copy of etcd's tracker had no report.
#
# In real clusters of 3.6.16, a member that was cut off for 27 s stayed behind for another 28 s, in 3 of 3 runs. On
# 3.6.18, 3 of 3 runs passed. The host was busy in all six.
- name: etcd#rejoin
  reason: Raft streams have no read timeout, so a member rejoins only when TCP retransmits.
  kind: late
  properties: [durable, converged, no-loss, no-ghost, kept, spread, expiry, as-written, available]
  symptoms: [stale-read, missing-instance, dead-instance, disagreement, outage]
  # TCP retransmits at least every 2 minutes.
  since: {faults: [isolate, partition, cut, clogged-link], at_least: 25s, within: 2m, shown_by: targets}
  at_most: 2m
- name: etcd#rejoin/majority
  reason: The same bug as etcd#rejoin, if the others need that member for a majority.
  kind: late
  properties: [no-ghost, expiry, available]
  symptoms: [dead-instance, outage]
  since: {faults: [isolate, partition, cut, clogged-link], at_least: 25s, within: 30s, shown_by: dependents}
  at_most: 2m
- name: etcd#rejoin/unfinished
  reason: The same bug as etcd#rejoin, after a cut so long that the run ends first.
  kind: stuck
  properties: [durable, converged, no-loss, no-ghost, kept, spread, expiry, as-written, available]
  symptoms: [stale-read, missing-instance, dead-instance, disagreement, outage]
  since: {faults: [isolate, partition, cut, clogged-link], at_least: 50s, within: 2m, shown_by: targets}
  max_nodes: 2
# etcd repairs a torn write only if the missing sectors read as zeros (etcd#5250). The repair truncates the file, so
# later writes append. etcd's design assumes a file system that never shows noise in an unfinished append, and
# torn-crash does not promise that. The member then needs an operator.
- name: etcd#torn-twice
  reason: A repaired log is no longer preallocated, so a second torn write can end in noise. etcd repairs only zeros.
  kind: wrong
  properties: [running]
  subject: "exit status …: discovery failed: walpb: crc mismatch*"
  since: {faults: [crash, torn-crash], shown_by: targets}
  logged: repaired WAL
- name: etcd#torn-twice/proto
  reason: The same as etcd#torn-twice, if the noise begins before the record's data.
  kind: wrong
  properties: [running]
  subject: "exit status …: discovery failed: proto: *"
  since: {faults: [crash, torn-crash], shown_by: targets}
  logged: repaired WAL
