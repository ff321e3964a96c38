name: missed-deregistration
claim: After a cut, all nodes drop the instances that were deregistered during it.
profiles: [nacos2]
cluster: {nodes: 3}
plan:
  - {at: 20s, for: 80s, fault: {kind: isolate, on: ["node:2"]}}
load: {ephemeral_clients: 9, ephemeral_services: 1, heartbeat_interval: 30s, timeout: 3s, observe_interval: 10s,
  warm_up: 4s, stop: 80s, leaving: 8}
lasts: 10m
bounds: {converge: 4m}
expect: {converged: holds, no-ghost: holds}
