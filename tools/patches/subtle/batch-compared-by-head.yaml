# Batches are registered again with a change in one instance.
seed: 1
load:
  ephemeral_clients: 2
  operations_per_second: 4
  stop: 50s
  variety: {batchers: 3, small_changes: true}
