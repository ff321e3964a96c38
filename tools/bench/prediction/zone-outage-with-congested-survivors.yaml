name: zone-outage-with-congested-survivors
claim: When one node loses its network to both peers and clients while the link between the survivors is congested, gRPC clients move without losing their instances and no stale registration remains.
load: {protocol: grpc, timeout: 5.6s}
plan:
  - {at: 12s, fault: {kind: partition, sides: [["node:1"], ["node:2", "node:3", clients]]}}
  - {at: 16s, fault: {kind: slow-link, sides: [["node:2"], ["node:3"]], delay: 400ms}}
  - {at: 42s, fault: {kind: heal}}
