seed: 1
load: {protocol: grpc}
plan:
  - {at: 0s, fault: {kind: partition, sides: [["node:1"], ["others"]]}}
  - {at: 30s, fault: {kind: heal}}
