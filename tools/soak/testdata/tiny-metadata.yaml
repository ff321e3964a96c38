# The clients' lease alone needs more metadata than the setting allows.
cluster:
  settings: {nacos.naming.service.metadata.length: 20}
load: {ephemeral_clients: 2, operations_per_second: 2, observe_interval: 1s, lease: 40s}
plan: []
seed: 1
