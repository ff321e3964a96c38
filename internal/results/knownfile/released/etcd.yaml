- name: etcd#20426
  reason: A check that only ETCD_VERIFY turns on fails when a leader sends a snapshot.
  kind: wrong
  properties: [running]
  subject: "exit status …, panic: …) isn't equal to snapshot index …) [recovered], in zapcore.CheckWriteAction.OnWrite()"
- name: etcd#snapshot-rename
  reason: A member does not sync the rename of a received database, so a power cut can bring the old one back.
  kind: wrong
  properties: [linearizable, durable, converged, no-loss, no-ghost, as-written]
  since: {faults: [crash, torn-crash]}
  logged: applying snapshot
  max_nodes: 1
  disk: strict
- name: etcd#snapshot-rename/stays
  reason: The same bug as etcd#snapshot-rename. That member never gets the missing writes.
  kind: stuck
  properties: [durable, converged, no-loss, no-ghost, expiry, as-written]
  since: {faults: [crash, torn-crash]}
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
  disk: strict
- name: etcd#rejoin
  reason: Raft streams have no read timeout, so a member rejoins only when TCP retransmits.
  kind: late
  properties: [durable, converged, no-loss, no-ghost, kept, spread, expiry, as-written, available]
  since: {faults: [isolate, partition, cut, clogged-link], at_least: 25s}
  at_most: 2m
- name: etcd#rejoin/unfinished
  reason: The same bug as etcd#rejoin, after a cut so long that the run ends first.
  kind: stuck
  properties: [durable, converged, no-loss, no-ghost, kept, spread, expiry, as-written, available]
  since: {faults: [isolate, partition, cut, clogged-link], at_least: 50s}
  max_nodes: 2
- name: etcd#torn-twice
  reason: A repaired log is no longer preallocated, so a second torn write can end in noise. etcd repairs only zeros.
  kind: wrong
  properties: [running]
  subject: "exit status …: discovery failed: walpb: crc mismatch*"
  since: {faults: [crash, torn-crash]}
  logged: repaired WAL
- name: etcd#torn-twice/proto
  reason: The same as etcd#torn-twice, if the noise begins before the record's data.
  kind: wrong
  properties: [running]
  subject: "exit status …: discovery failed: proto: *"
  since: {faults: [crash, torn-crash]}
  logged: repaired WAL
