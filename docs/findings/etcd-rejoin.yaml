# An isolated member of etcd 3.6.16 stays behind long after the heal. See searches.md.
load: {persistent_clients: 2, persistent_services: 1, operations_per_second: 4}
plan:
  - {at: 12s, fault: {kind: isolate, on: [leader]}}
  - {at: 39s, fault: {kind: heal}}
