seed: 1
# Nacos 1.x does not push the deletion of a service, so its subscriber keeps the instance until the next poll.
profiles: [nacos1]
load:
  subscribers: 1
  scripted:
    - {name: writer, node: 3, service: gone, number: 1, actions: [{at: 14s, do: register}, {at: 26s, do: delete-service}]}
    - {name: reader, node: 1, service: gone, actions: [{at: 14.3s, do: pushed}]}
plan: []
expect: {pushed: holds}
