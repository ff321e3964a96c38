- name: repeats
  claim: A request counts even if it looks redundant.
  cluster: {nodes: 3}
  load:
    ephemeral_clients: 3
    servers: 5
    servers_also_in: staging
    outages: [{server: 1, from: 10s}, {server: 2, from: 10s}]
    stop: 70s
    observe_interval: 2s
    variety: {repeats: true, batchers: 4, providers: 5, consumers: 18, operators: 3, pace: 600ms,
      grpc_share: 1, probe: mixed}
  plan:
    - {at: 5s, fault: {kind: slow-link, sides: [[follower], [others]], delay: 100ms}}
    - {at: 60s, fault: {kind: heal}}
  lasts: 95s
  expect: {no-ghost: holds, pushed: holds, probed: holds, asserted: holds}
- name: rivals
  claim: A node that is behind does not take a write for done.
  cluster: {nodes: 3}
  load:
    ephemeral_clients: 3
    stop: 95s
    variety: {repeats: true, rivals: 6, rival_pace: 400ms, grpc_share: 0.5, maintenance: 5s}
  plan:
    - {at: 5s, fault: {kind: slow-link, sides: [["node:1"], ["node:2", "node:3"]], delay: 60ms}}
    - {at: 5s, fault: {kind: slow-link, sides: [["node:2"], ["node:3"]], delay: 60ms}}
    - {at: 95s, fault: {kind: heal}}
  lasts: 98s
  expect: {linearizable: holds}
- name: forwarded-error
  claim: An error keeps its status when it is forwarded.
  cluster: {nodes: 3}
  load: {persistent_clients: 9, timeout: 7s}
  plan:
    - {at: 8s, fault: {kind: full-disk, on: [others]}}
    - {at: 25s, fault: {kind: disk-repair, on: [victims]}}
  lasts: 30s
  expect: {well-formed: holds}
