seed: 1
# The service is deleted at n3 before the deregistration arrives there, so nothing is pushed.
profiles: [nacos1]
load:
  scripted:
    - {name: writer, node: 3, service: script-1, ephemeral: true, number: 1, actions: [{at: 11.9s, do: register}, {at: 15.9s, do: deregister}, {at: 16.9s, do: delete-service}]}
    - {name: reader, node: 3, service: script-1, ephemeral: true, actions: [{at: 15.7s, do: pushed}]}
  stop: 30s
plan: []
expect: {no-ghost: holds, as-written: holds, converged: holds, pushed: holds}
