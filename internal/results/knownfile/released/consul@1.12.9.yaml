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
# An agent renames and removes the files in its folder services without syncing it. After a start, it writes what it
# finds there to the catalog, at the latest with its next full sync. consul#2240 mentions the missing sync. Every node
# then shows it, because the catalog is replicated.
- name: consul#agent-files
  reason: An agent does not sync the folder of its services, so a power cut can bring an earlier registration back.
  kind: wrong
  properties: [no-ghost, as-written]
  symptoms: [lost-write, stale-read, dead-instance]
  since: {faults: [crash, torn-crash], within: 3m, lost: /services/}
  disk: strict
- name: consul#agent-files/stays
  reason: The same bug as consul#agent-files. The agent keeps that registration until its client writes again.
  kind: stuck
  properties: [no-ghost, as-written]
  symptoms: [lost-write, stale-read, dead-instance]
  since: {faults: [crash, torn-crash], within: 3m, lost: /services/}
  disk: strict
