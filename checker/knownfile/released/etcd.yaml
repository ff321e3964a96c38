- name: etcd#20426
  reason: A check that only ETCD_VERIFY turns on fails when a leader sends a snapshot.
  kind: wrong
  properties: [running]
  subject: "exit status …, panic: …) isn't equal to snapshot index …) [recovered], in zapcore.CheckWriteAction.OnWrite()"
- name: etcd#snapshot-file
  reason: A member does not sync the name of a snapshot's file, and cannot read its log if a power cut loses that.
  kind: wrong
  properties: [running]
  subject: >-
    exit status …: failed to read WAL, cannot be repaired: wal: slice bounds out of range, snapshot[Index: …, Term: …,
    current entry[Index: …, Term: …, len(ents): …
  since: {faults: [crash, torn-crash], shown_by: targets}
  disk: strict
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
# docs/findings/found-first.md has the cause. It is a race, so only preemption shows it. A value that is wrong, or
# missing later in a watch, has the subject previous/wrong or previous/missing.
- name: etcd#prev-kv
  reason: The first events of a new watch may lack their previous values.
  kind: wrong
  properties: [watched]
  subject: previous
  since: {faults: [preempt], within: 0s}
# syncWatchersLoop pauses for as long as its last round took. Computing takes no simulated time, and a real clock may be
# as coarse.
- name: etcd#22296
  reason: A member panics if it catches slow watchers up within one tick of its clock.
  kind: wrong
  properties: [running]
  subject: "exit status …, panic: non-positive interval for Ticker.Reset, in time.(*Ticker).Reset()"
# wal.Create closes the folder after its sync has failed, which overwrites the error. So it returns neither a log nor an
# error. A stored copy of the tracker had no report.
- name: etcd#nil-log
  reason: A new member starts without a log if the sync of its data folder fails, and then panics.
  kind: wrong
  properties: [running]
  subject: >-
    exit status …, panic: runtime error: invalid memory address or nil pointer dereference, in wal.(*WAL).Close()
  logged: failed to fsync the parent data directory file
# The request that carries a snapshot has no timeout, on purpose (rafthttp.NewRoundTripper), and Raft sends that member
# nothing else meanwhile. If the member loses power after it has read the request, only TCP's keepalive ends the wait,
# after 30 s. It serves nothing until the next snapshot, and then deletes the first one. A stored copy of the tracker
# had no report.
- name: etcd#snapshot-wait
  reason: A leader waits 30 s for the answer of a member that lost power while it stored a snapshot.
  kind: late
  properties: [available]
  symptoms: [outage]
  since:
    faults: [crash, torn-crash, crash-before-call, crash-after-call]
    on: follower
    within: 30s
    shown_by: targets
    logged: found orphaned .snap.db file
  at_most: 40s
- name: etcd#snapshot-wait/stuck
  reason: The same as etcd#snapshot-wait, if the run ends before the clients have connected again.
  kind: stuck
  properties: [available]
  symptoms: [outage]
  since:
    faults: [crash, torn-crash, crash-before-call, crash-after-call]
    on: follower
    within: 30s
    shown_by: targets
    logged: found orphaned .snap.db file
  at_most: 40s
