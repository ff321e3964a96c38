seed: 1
load: {protocol: grpc, ephemeral_clients: 2, persistent_clients: 2, operations_per_second: 5, observe_interval: 3s, timeout: 8s, variety: {batchers: 1, ballast: true}}
plan:
  - {at: 14s, fault: {kind: lossy-link, sides: [["node:1"], ["node:3"]], share: 0.02}}
  - {at: 20s, fault: {kind: crash, on: ["node:2"]}}
  - {at: 30s, fault: {kind: replace-node, sides: [["node:2"], ["node:4"]]}}
