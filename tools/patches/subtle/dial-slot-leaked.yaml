seed: 1
load: {ephemeral_clients: 2, persistent_clients: 12, operations_per_second: 60}
plan:
  - {at: 15s, fault: {kind: isolate, on: [follower], rejects: true}}
  - {at: 18s, fault: {kind: heal}}
  - {at: 21s, fault: {kind: isolate, on: [follower], rejects: true}}
  - {at: 24s, fault: {kind: heal}}
  - {at: 27s, fault: {kind: isolate, on: [follower], rejects: true}}
  - {at: 30s, fault: {kind: heal}}
  - {at: 33s, fault: {kind: isolate, on: [follower], rejects: true}}
  - {at: 36s, fault: {kind: heal}}
