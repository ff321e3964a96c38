name: late-heartbeat
claim: A heartbeat that waits at a paused node does not bring back a deregistered instance.
profiles: [nacos2]
cluster: {nodes: 3}
plan:
  - {at: 20s, for: 70s, fault: {kind: pause, on: ["node:1"]}}
load: {ephemeral_clients: 12, ephemeral_services: 1, heartbeat_interval: 30s, timeout: 3s, observe_interval: 5s,
  warm_up: 4s, stop: 70s, leaving: 11}
lasts: 3m
bounds: {converge: 1m}
expect: {no-ghost: holds}
