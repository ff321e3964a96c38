name: my-long-isolation
claim: When a node is isolated until each side has expired the other's instances, the heal removes no live instance.
source: 'Healing a cut of 60 s removed 4 to 6 of 9 live instances from all nodes of a Nacos 2.5.1 cluster for up to 8.6 s: each side had expired the other''s.'
copy_of: long-isolation
profiles: [nacos2, nacos1]
cluster:
  nodes: 3
load:
  ephemeral_clients: 6
  persistent_clients: 4
  ephemeral_services: 3
  persistent_services: 2
  operations_per_second: 40
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 500ms
  warm_up: 8s
  stop: 1m55s
  roll_calls:
    - {from: 43s, for: 42s, wait: 7s, push: true, expiry: true}
    - {from: 1m46s, wait: 7s, push: true, expiry: true}
  lulls:
    - {from: 30s, for: 53s}
    - {from: 1m35s}
  leaving: 2
  variety:
    scopes: true
plan:
  - {at: 15s, within: 2s, fault: {kind: isolate, on: [follower]}}
  - {at: 1m25s, fault: {kind: heal}}
lasts: 2m28s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  kept: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  pushed: holds
  scoped: holds
sometimes: [write-refused, member-down, views-differed]
---
name: my-leader-killed
claim: When the leader's process is killed, another takes over, and what was acknowledged is still there.
source: 'A killed leader of a Nacos 2.5.1 cluster was replaced after 5.6 to 8.4 s; alibaba/nacos#11950: clusters that never found a leader again.'
copy_of: leader-killed
profiles: [nacos2, nacos1]
cluster:
  nodes: 3
load:
  ephemeral_clients: 6
  persistent_clients: 4
  ephemeral_services: 3
  persistent_services: 2
  operations_per_second: 40
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 500ms
  warm_up: 8s
  stop: 1m55s
  roll_calls:
    - {from: 43s, for: 42s, wait: 7s, push: true, expiry: true}
    - {from: 1m41s, wait: 7s, push: true, expiry: true}
  lulls:
    - {from: 30s, for: 53s}
    - {from: 1m35s}
  leaving: 2
  variety:
    scopes: true
plan:
  - {at: 15s, within: 2s, fault: {kind: kill, on: [leader]}}
  - {at: 1m25s, fault: {kind: restart, on: [victims]}}
lasts: 2m23s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  kept: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  pushed: holds
  scoped: holds
bounds:
  converge: 15s
sometimes: [leader-changed, member-down, snapshot-loaded]
---
name: my-follower-isolated
claim: While a follower is cut off, the other nodes keep accepting persistent writes.
source: Raft needs only a majority. Nacos first forwards each write to the responsible node, so it gets the time to notice the loss.
copy_of: follower-isolated
profiles: [nacos2, nacos1]
cluster:
  nodes: 3
load:
  ephemeral_clients: 6
  persistent_clients: 4
  ephemeral_services: 3
  persistent_services: 2
  operations_per_second: 40
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 500ms
  warm_up: 8s
  stop: 1m55s
  roll_calls:
    - {from: 43s, for: 42s, wait: 7s, push: true, expiry: true}
    - {from: 1m41s, wait: 7s, push: true, expiry: true}
  lulls:
    - {from: 30s, for: 53s}
    - {from: 1m35s}
  leaving: 2
  variety:
    scopes: true
plan:
  - {at: 15s, within: 2s, fault: {kind: isolate, on: [follower]}}
  - {at: 1m25s, fault: {kind: heal}}
lasts: 2m23s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  pushed: holds
  scoped: holds
bounds:
  converge: 15s
sometimes: [member-down]
---
name: my-flapping-leader
claim: When the leader's network fails every few seconds, no acknowledged write is lost, and the cluster settles after the heal.
source: 'A loose cable or a failing switch; alibaba/nacos#11950: clusters that elect over and over.'
copy_of: flapping-leader
profiles: [nacos2]
cluster:
  nodes: 3
load:
  ephemeral_clients: 6
  persistent_clients: 18
  ephemeral_services: 3
  persistent_services: 2
  operations_per_second: 40
  read_share: 0.3
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 500ms
  warm_up: 8s
  stop: 1m6s
  roll_calls:
    - {from: 52s, wait: 7s, push: true, expiry: true}
  lulls:
    - {from: 46s}
  leaving: 2
  variety:
    scopes: true
plan:
  - {at: 15s, within: 2s, fault: {kind: isolate, on: [leader], period: 6s}}
  - {at: 36s, fault: {kind: heal}}
lasts: 1m34s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  pushed: holds
  scoped: holds
bounds:
  converge: 15s
sometimes: [leader-changed]
---
name: my-clock-storm
claim: When clocks jump by up to an hour, stop, or jump back and forth, only dead instances expire, all of them do, and no write or push is lost.
source: Leap seconds, ntpd's steps and resumed virtual machines; Nacos stamps heartbeats and revisions with System.currentTimeMillis().
copy_of: clock-storm
profiles: [nacos2]
cluster:
  nodes: 3
load:
  ephemeral_clients: 6
  persistent_clients: 4
  ephemeral_services: 3
  persistent_services: 2
  subscribers: 3
  operations_per_second: 40
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 500ms
  warm_up: 8s
  stop: 2m4s
  roll_calls:
    - {from: 52s, for: 42s, wait: 7s, push: true, expiry: true}
    - {from: 1m50s, wait: 7s, push: true, expiry: true}
  lulls:
    - {from: 1m44s}
  leaving: 2
  silences:
    - {client: 1, from: 18s}
    - {client: 4, from: 20s}
  variety:
    scopes: true
plan:
  - {at: 12s, within: 2s, fault: {kind: clock-jump, on: ['responsible-for:10.1.0.1:8080'], offset: 1h0m0s}}
  - {at: 16s, within: 2s, fault: {kind: clock-strobe, on: [leader], offset: 30s, period: 2s}}
  - {at: 20s, within: 2s, fault: {kind: clock-jump, on: [any], offset: -20m0s}}
  - {at: 24s, within: 2s, fault: {kind: clock-freeze, on: [any]}}
  - {at: 1m34s, fault: {kind: clock-reset, on: [victims]}}
lasts: 2m43s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  pushed: holds
  scoped: holds
bounds:
  converge: 15s
sometimes: [instance-expired]
---
name: my-disk-errors
claim: When a third of a leader's disk writes fail, the cluster loses nothing, and all nodes serve after the repair.
source: Rebello et al., Can Applications Recover from fsync Failures? (USENIX ATC 2020).
copy_of: disk-errors
profiles: [nacos2]
cluster:
  nodes: 3
load:
  ephemeral_clients: 6
  persistent_clients: 4
  ephemeral_services: 3
  persistent_services: 2
  operations_per_second: 40
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 500ms
  warm_up: 8s
  stop: 59s
  roll_calls:
    - {from: 55s, wait: 7s, push: true, expiry: true}
  lulls:
    - {from: 39s}
  leaving: 2
  variety:
    scopes: true
plan:
  - {at: 15s, within: 2s, fault: {kind: disk-errors, on: [leader], share: 0.3}}
  - {at: 28s, fault: {kind: disk-repair, on: [victims]}}
  - {at: 29s, fault: {kind: restart, on: [victims]}}
lasts: 1m37s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  pushed: holds
  scoped: holds
bounds:
  converge: 15s
---
name: my-power-cut
claim: After all nodes lose power at once, every acknowledged write is still there, and clients reconnect.
source: A power failure in a rack or data centre; Raft survives it only if every node synced what it acknowledged.
copy_of: power-cut
profiles: [nacos2]
cluster:
  nodes: 3
load:
  ephemeral_clients: 6
  persistent_clients: 4
  ephemeral_services: 3
  persistent_services: 2
  operations_per_second: 40
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 500ms
  warm_up: 8s
  stop: 52s
  roll_calls:
    - {from: 38s, wait: 7s, push: true, expiry: true}
  lulls:
    - {from: 32s}
  leaving: 2
  variety:
    scopes: true
plan:
  - {at: 15s, within: 2s, fault: {kind: crash, on: [leader, others]}}
  - {at: 22s, fault: {kind: restart, on: [victims]}}
lasts: 1m20s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  pushed: holds
  scoped: holds
bounds:
  converge: 15s
sometimes: [write-refused]
---
name: my-all-restarted
claim: When all nodes are killed at once and restarted 6 s later, every acknowledged write is still there, and clients reconnect.
source: A deployment that restarts all pods together, or an operator who restarts a cluster that is stuck.
copy_of: all-restarted
profiles: [nacos2]
cluster:
  nodes: 3
load:
  ephemeral_clients: 6
  persistent_clients: 4
  ephemeral_services: 3
  persistent_services: 2
  operations_per_second: 40
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 500ms
  warm_up: 8s
  stop: 52s
  roll_calls:
    - {from: 38s, wait: 7s, push: true, expiry: true}
  lulls:
    - {from: 32s}
  leaving: 2
  variety:
    scopes: true
plan:
  - {at: 15s, within: 2s, fault: {kind: kill, on: [leader, others]}}
  - {at: 22s, fault: {kind: restart, on: [victims]}}
lasts: 1m20s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  pushed: holds
  scoped: holds
bounds:
  converge: 15s
sometimes: [write-refused]
---
name: my-connections-move
claim: When a node dies, its clients register their instances at another node, and the old registrations are not listed beside them.
source: 'alibaba/nacos#11602: instances were listed twice for three minutes; nacos-sdk-go#583, #736: some were never registered again.'
copy_of: connections-move
profiles: [nacos2]
cluster:
  nodes: 3
load:
  ephemeral_clients: 6
  persistent_clients: 4
  ephemeral_services: 3
  persistent_services: 2
  protocol: grpc
  subscribers: 3
  operations_per_second: 40
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 500ms
  warm_up: 8s
  stop: 1m50s
  roll_calls:
    - {from: 43s, for: 37s, wait: 7s, push: true, expiry: true}
    - {from: 1m36s, wait: 7s, push: true, expiry: true}
  lulls:
    - {from: 30s, for: 48s}
    - {from: 1m30s}
  leaving: 2
  variety:
    scopes: true
plan:
  - {at: 15s, within: 2s, fault: {kind: kill, on: [follower]}}
  - {at: 1m20s, fault: {kind: restart, on: [victims]}}
lasts: 2m13s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  pushed: holds
  scoped: holds
bounds:
  converge: 15s
  unhealthy_after: 20s
  removed_after: 20s
  expiry_slack: 13s
sometimes: [member-down, snapshot-loaded]
---
name: my-connections-rolling-restart
claim: In a rolling restart, gRPC clients lose no instance and subscribers miss no update.
source: 'alibaba/nacos#15857: after several nodes restart, live clients keep only some of their services; #6384, #7219: clients that did not reconnect.'
copy_of: connections-rolling-restart
profiles: [nacos2]
cluster:
  nodes: 3
load:
  ephemeral_clients: 6
  persistent_clients: 4
  ephemeral_services: 3
  persistent_services: 2
  protocol: grpc
  subscribers: 3
  operations_per_second: 40
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 500ms
  warm_up: 8s
  stop: 1m19s
  roll_calls:
    - {from: 1m5s, wait: 7s, push: true, expiry: true}
  lulls:
    - {from: 59s}
  leaving: 2
  variety:
    scopes: true
plan:
  - {at: 14s, within: 2s, fault: {kind: kill, on: ['node:1']}}
  - {at: 19s, fault: {kind: restart, on: [victims]}}
  - {at: 29s, within: 2s, fault: {kind: kill, on: ['node:2']}}
  - {at: 34s, fault: {kind: restart, on: [victims]}}
  - {at: 44s, within: 2s, fault: {kind: kill, on: ['node:3']}}
  - {at: 49s, fault: {kind: restart, on: [victims]}}
lasts: 1m42s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  pushed: holds
  scoped: holds
bounds:
  converge: 15s
  unhealthy_after: 20s
  removed_after: 20s
  expiry_slack: 13s
sometimes: [leader-changed, snapshot-loaded]
---
name: my-snapshot-installed
claim: A running node that has fallen behind the leader's log drops what was deleted meanwhile, and gains what was created.
source: 'Ongaro, Consensus: Bridging Theory and Practice, 5.1: a snapshot replaces a follower''s state. Unlike a restart, this starts from a state that is not empty.'
copy_of: snapshot-installed
profiles: [nacos2, nacos1]
cluster:
  nodes: 3
  arguments: [--snapshot-every, "16"]
load:
  persistent_clients: 3
  ephemeral_services: 3
  persistent_services: 1
  operations_per_second: 8
  read_share: 0.5
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 1s
  warm_up: 8s
  stop: 54s
  roll_calls:
    - {from: 40s, wait: 7s, push: true, expiry: true}
  lulls:
    - {from: 34s}
  scripted:
    - {name: steady-1, node: 1, service: ephemeral-1, ephemeral: true, number: 1, owner: 1, actions: [{at: 8s, do: register}]}
    - {name: steady-2, node: 1, service: ephemeral-2, ephemeral: true, number: 2, owner: 2, actions: [{at: 8s, do: register}]}
    - {name: steady-3, node: 1, service: ephemeral-3, ephemeral: true, number: 3, owner: 3, actions: [{at: 8s, do: register}]}
    - {name: auditor-1, node: 1, service: ephemeral-1, ephemeral: true, number: 4, owner: 1, actions: [{at: 8s, do: list-namespaces, every: 2s, until: 45s}]}
    - {name: auditor-2, node: 2, service: ephemeral-2, ephemeral: true, number: 5, owner: 2, actions: [{at: 8s, do: list-namespaces, every: 2s, until: 45s}]}
    - {name: auditor-3, node: 3, service: ephemeral-3, ephemeral: true, number: 6, owner: 3, actions: [{at: 8s, do: list-namespaces, every: 2s, until: 45s}]}
    - {name: operator-kept, node: 1, service: kept, actions: [{at: 8s, do: create-namespace}]}
    - {name: operator-deleted, node: 1, service: deleted, actions: [{at: 8s, do: create-namespace}, {at: 16s, do: delete-namespace}]}
    - {name: operator-created, node: 1, service: created, actions: [{at: 16s, do: create-namespace}]}
plan:
  - {at: 11s, fault: {kind: isolate, on: ['node:3'], rejects: true}}
  - {at: 24s, fault: {kind: heal}}
lasts: 1m22s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  one-leader: holds
  pushed: holds
  scoped: holds
  services: holds
bounds:
  converge: 15s
  min_operations: 10
---
name: my-standing-skew
claim: A cluster in which one clock stays a minute ahead works as if all clocks were right.
source: A host without NTP. Nobody notices, so the skew is the cluster's normal state.
copy_of: standing-skew
profiles: [nacos2, nacos1]
cluster:
  nodes: 3
load:
  ephemeral_clients: 6
  persistent_clients: 4
  ephemeral_services: 3
  persistent_services: 2
  operations_per_second: 12
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 1s
  warm_up: 8s
  stop: 42s
  roll_calls:
    - {from: 38s, wait: 7s, push: true, expiry: true}
  lulls:
    - {from: 25s}
  leaving: 2
  variety:
    scopes: true
plan:
  - {at: 10s, within: 2s, fault: {kind: clock-offset, on: ['node:2'], offset: 1m0s}}
lasts: 1m20s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  pushed: holds
  scoped: holds
---
name: my-full-disk
claim: A follower whose disk is full loses no acknowledged write, and catches up when space is free again.
source: The most common disk fault of all; a registry that keeps answering with what it could not store loses it at the next restart.
copy_of: full-disk
profiles: [nacos2]
cluster:
  nodes: 3
load:
  ephemeral_clients: 6
  persistent_clients: 4
  ephemeral_services: 3
  persistent_services: 2
  operations_per_second: 40
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 500ms
  warm_up: 8s
  stop: 59s
  roll_calls:
    - {from: 55s, wait: 7s, push: true, expiry: true}
  lulls:
    - {from: 39s}
  leaving: 2
  variety:
    scopes: true
plan:
  - {at: 15s, within: 2s, fault: {kind: full-disk, on: [follower], room_bytes: 2000}}
  - {at: 28s, fault: {kind: disk-repair, on: [victims]}}
  - {at: 29s, fault: {kind: restart, on: [victims]}}
lasts: 1m37s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  pushed: holds
  scoped: holds
bounds:
  converge: 15s
---
name: my-long-quiet
claim: Data and subscriptions that are untouched for over three minutes stay; empty services and the overrides of departed instances expire.
source: 'Nacos''s leases and cleaners: 30 s for UDP subscriptions, 60 s for empty services and overrides, 180 s for copies of clients.'
copy_of: long-quiet
profiles: [nacos2, nacos1]
cluster:
  nodes: 3
load:
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 4s
  warm_up: 8s
  stop: 4m30s
  roll_calls:
    - {from: 4m25s, wait: 9s, push: true, expiry: true}
  lulls:
    - {from: 4m40s}
  variety:
    providers: 6
    consumers: 6
    operators: 2
    pace: 1s
    quiet_from: 40s
    quiet_for: 3m20s
lasts: 5m11s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  no-ghost: holds
  pushed: holds
  released: holds
  scoped: holds
  services: holds
---
name: my-connections-long-quiet
claim: Data and subscriptions that are untouched for over three minutes stay; empty services and the overrides of departed instances expire.
source: 'Nacos''s leases and cleaners: 30 s for UDP subscriptions, 60 s for empty services and overrides, 180 s for copies of clients.'
copy_of: connections-long-quiet
profiles: [nacos2]
cluster:
  nodes: 3
load:
  protocol: grpc
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 4s
  warm_up: 8s
  stop: 4m30s
  roll_calls:
    - {from: 4m25s, wait: 9s, push: true, expiry: true}
  lulls:
    - {from: 4m40s}
  variety:
    providers: 6
    consumers: 6
    operators: 2
    pace: 500ms
    quiet_from: 40s
    quiet_for: 3m20s
lasts: 5m6s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  no-ghost: holds
  pushed: holds
  released: holds
  scoped: holds
  services: holds
bounds:
  unhealthy_after: 20s
  removed_after: 20s
  expiry_slack: 13s
---
name: my-connections-silent
claim: A connection that goes silent without closing is dropped after 20 s; its instance is then removed from every node, and no sooner.
source: 'NacosRuntimeConnectionEjector; alibaba/nacos#10909, #11876, #12095: from 2.2.0 to 2.2.4 such instances stayed forever.'
copy_of: connections-silent
profiles: [nacos2]
cluster:
  nodes: 3
load:
  ephemeral_clients: 6
  persistent_clients: 4
  ephemeral_services: 3
  persistent_services: 2
  protocol: grpc
  subscribers: 3
  operations_per_second: 40
  read_share: 0.5
  read_modes: [linearizable]
  timeout: 3s
  heartbeat_interval: 5s
  observe_interval: 500ms
  warm_up: 8s
  stop: 53s
  roll_calls:
    - {from: 14s, wait: 7s, push: true, expiry: true}
  leaving: 2
  silences:
    - {client: 1, from: 14s}
    - {client: 2, from: 16s}
    - {client: 3, from: 15s, for: 33s}
  variety:
    scopes: true
lasts: 1m12s
expect:
  as-written: holds
  available: holds
  converged: holds
  durable: holds
  exercised: holds
  expiry: holds
  linearizable: holds
  no-ghost: holds
  no-loss: holds
  pushed: holds
  scoped: holds
bounds:
  unhealthy_after: 20s
  removed_after: 20s
  expiry_slack: 13s
sometimes: [instance-expired]
