# The responsible node waits for a committed write to become visible, until the node that has forwarded it gives up.
profiles: [nacos1]
cluster: {nodes: 5}
load: {persistent_clients: 6, persistent_services: 1, operations_per_second: 2, read_share: 0.3, timeout: 5s, stop: 70s}
plan:
  - {at: 12s, fault: {kind: slow-link, sides: [[leader], [others]], delay: 190ms}}
seed: 1
