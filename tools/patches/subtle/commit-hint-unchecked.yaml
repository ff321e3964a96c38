seed: 1
load: {ephemeral_clients: 2, persistent_clients: 24, operations_per_second: 100, timeout: 1s}
plan:
  - {at: 12s, fault: {kind: blind-balancer, on: [leader], rejects: true}}
  - {at: 17s, fault: {kind: heal}}
  - {at: 22s, fault: {kind: blind-balancer, on: [leader], rejects: true}}
  - {at: 27s, fault: {kind: heal}}
  - {at: 32s, fault: {kind: blind-balancer, on: [leader], rejects: true}}
  - {at: 37s, fault: {kind: heal}}
  - {at: 42s, fault: {kind: blind-balancer, on: [leader], rejects: true}}
  - {at: 47s, fault: {kind: heal}}
