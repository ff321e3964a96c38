# hashicorp/raft syncs the files of a snapshot, but not their folder. This is a remainder of raft#229.
- name: consul#snapshot-state
  reason: Raft does not sync the names of a snapshot's files, and cannot start if a power cut loses state.bin.
  kind: wrong
  properties: [running]
  subject: >-
    exit status … [ERROR] agent: Error starting agent: error= Failed to start Consul server: Failed to start Raft:
    failed to load any existing snapshots
  since: {faults: [crash, torn-crash], shown_by: targets}
  disk: strict
- name: consul#snapshot-meta
  reason: The same bug as consul#snapshot-state, if the power cut loses meta.json.
  kind: wrong
  properties: [running]
  subject: "exit status …, panic: log not found, in raft.NewRaft()"
  since: {faults: [crash, torn-crash], shown_by: targets}
  disk: strict
