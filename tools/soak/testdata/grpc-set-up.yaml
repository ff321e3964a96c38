seed: 1
load: {protocol: grpc}
plan:
  - {at: 12s, fault: {kind: slow-link, sides: [[clients], [all]], delay: 1s}}
  - {at: 25s, fault: {kind: reset-connections, sides: [[clients], [all]]}}
  - {at: 29s, fault: {kind: reset-connections, sides: [[clients], [all]]}}
