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
    variety: {repeats: true, rivals: 6, rival_pace: 700ms, batchers: 4, providers: 5, consumers: 12, operators: 2,
      grpc_share: 0.7, probe: mixed}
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
    stop: 22s
    variety: {repeats: true, rivals: 9, rival_pace: 250ms}
  plan:
    - {at: 5s, fault: {kind: slow-link, sides: [["node:1"], [others]], delay: 100ms}}
    - {at: 10s, fault: {kind: slow-link, sides: [["node:2"], ["node:3"]], delay: 100ms}}
    - {at: 15s, fault: {kind: heal}}
  lasts: 25s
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
