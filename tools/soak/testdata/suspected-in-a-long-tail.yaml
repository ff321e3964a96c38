name: soak-7102-0028
claim: A correct registry keeps its promises.
# Late packets make n2 suspect n5, so it stops sending changes there.
seed: 970725
profiles: [nacos2]
cluster:
  nodes: 5
  settings:
    n1/push-queue: "300"
    n3/nacos.core.protocol.distro.data.sync.delayMs: "1300"
    sync-clients: "75"
load:
  ephemeral_clients: 30
  ephemeral_services: 2
  protocol: grpc
  subscribers: 4
  read_share: 0.5
  timeout: 8s
  heartbeat_interval: 9s
  observe_interval: 500ms
  warm_up: 8s
  stop: 55s
  leaving: 5
plan:
  - {at: 17.6s, fault: {kind: long-tail, sides: [['node:3', 'node:1', 'node:4', 'node:5'], [others]], delay: 480ms, share: 0.42}}
  - {at: 40.6s, fault: {kind: heal}}
