seed: 1
# One client's serial heartbeats take longer than the time to unhealthy.
load: {ephemeral_clients: 2, instances_per_client: 40, ephemeral_services: 40, subscribers: 3, observe_interval: 5s, operations_per_second: 4}
plan:
  - {at: 20s, fault: {kind: slow-link, sides: [[clients], [all]], delay: 220ms}}
  - {at: 65s, fault: {kind: heal}}
