- name: link-fails
  cluster: &cluster
    zones: {east: [n1, n2, n3], west: [n4, n5]}
    zone_delay: 20ms
  load: &load
    protocol: grpc
    operations_per_second: 8
    observe_interval: 2s
    zones:
      east: {ephemeral_clients: 6, persistent_clients: 2, subscribers: 2}
      west: {ephemeral_clients: 4, persistent_clients: 2, subscribers: 2}
  objectives: &objectives {dead_listed: 60s, unreachable_listed: 60s, live_missing: 0s, write_outage: 15s}
  plan: [{at: 30s, for: 4m, kind: partition, sides: [["zone:east"], ["zone:west"]]}]
- name: link-flaps
  cluster: *cluster
  load: *load
  objectives: *objectives
  plan: [{at: 30s, for: 2m, period: 40s, kind: partition, sides: [["zone:east"], ["zone:west"]]}]
- name: clock-jumps
  cluster: *cluster
  load: *load
  objectives: *objectives
  plan: [{at: 30s, for: 1m, kind: clock-jump, on: ["zone:west"], offset: 5m}]
- name: nodes-restart
  cluster: *cluster
  load: *load
  objectives: *objectives
  zone_objectives: {east: {write_outage: 5s}}
  plan: [{at: 30s, for: 5s, gap: 25s, kind: terminate, on: [all]}]
