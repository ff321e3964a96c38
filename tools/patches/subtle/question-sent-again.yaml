seed: 1
load:
  ephemeral_clients: 2
  persistent_clients: 2
  variety: {rivals: 6, rival_pace: 50ms}
plan:
  - {at: 12s, fault: {kind: slow-link, sides: [[follower], [others]], delay: 200ms}}
  - {at: 15s, fault: {kind: reset-connections, sides: [[leader], [others]]}}
  - {at: 18s, fault: {kind: reset-connections, sides: [[leader], [others]]}}
  - {at: 21s, fault: {kind: reset-connections, sides: [[leader], [others]]}}
  - {at: 24s, fault: {kind: reset-connections, sides: [[leader], [others]]}}
  - {at: 27s, fault: {kind: reset-connections, sides: [[leader], [others]]}}
  - {at: 30s, fault: {kind: reset-connections, sides: [[leader], [others]]}}
  - {at: 33s, fault: {kind: reset-connections, sides: [[leader], [others]]}}
  - {at: 36s, fault: {kind: reset-connections, sides: [[leader], [others]]}}
  - {at: 40s, fault: {kind: heal}}
