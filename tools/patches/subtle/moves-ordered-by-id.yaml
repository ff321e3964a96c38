seed: 1
load: {protocol: grpc, ephemeral_clients: 12, steady_calls: {interval: 0s}, variety: {providers: 6}}
# By default, the copies of a dead node's connections are excused for three minutes.
tolerances: []
plan:
  - {at: 10s, fault: {kind: clock-offset, on: [n1], offset: 5m}}
  - {at: 15s, fault: {kind: reset-connections, sides: [[all], [clients]]}}
  - {at: 35s, fault: {kind: kill, on: [n1]}}
