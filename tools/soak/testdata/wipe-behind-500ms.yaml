seed: 1
load: {protocol: grpc}
plan:
  - {at: 12s, fault: {kind: slow-link, sides: [["node:3"], [others]], delay: 500ms}}
  - {at: 20s, fault: {kind: wipe-disk, on: ["node:3"]}}
  - {at: 23s, fault: {kind: restart, on: ["node:3"]}}
