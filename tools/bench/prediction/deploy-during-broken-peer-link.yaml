name: deploy-during-broken-peer-link
claim: When a node is shut down for a deployment while the link between the other two is broken, gRPC clients keep their instances and subscribers catch up afterwards.
load: {protocol: grpc, timeout: 3s}
plan:
  - {at: 11s, fault: {kind: partition, sides: [["node:1"], ["node:2"]]}}
  - {at: 19s, fault: {kind: terminate, on: ["node:3"]}}
  - {at: 33s, fault: {kind: restart, on: ["node:3"]}}
  - {at: 43s, fault: {kind: heal}}
