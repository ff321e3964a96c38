# Two nodes that are cut off from each other serve a registration and its deregistration within milliseconds.
# The slow links then reverse their estimated times. Without the second deregistration, that can last until the expiry.
# muster simulate writes-in-one-instant.yaml --known known.yaml
name: writes-in-one-instant
claim: An instance that is deregistered during a cut does not return after the heal.
seed: 1
profiles: [nacos2]
cluster: {nodes: 3}
load:
  observe_interval: 1s
  scripted:
    - {name: on-1, node: 2, service: s, ephemeral: true, number: 1, owner: 1,
      actions: [{at: 37s, do: observe}, {at: 38s, do: register}, {at: 38.5s, do: silent}]}
    - {name: off-1, node: 3, service: s, ephemeral: true, number: 1, owner: 1,
      actions: [{at: 37s, do: observe}, {at: 38.002s, do: deregister}, {at: 52s, do: deregister}]}
    - {name: on-2, node: 2, service: s, ephemeral: true, number: 2, owner: 2,
      actions: [{at: 37s, do: observe}, {at: 38s, do: register}, {at: 38.5s, do: silent}]}
    - {name: off-2, node: 3, service: s, ephemeral: true, number: 2, owner: 2,
      actions: [{at: 37s, do: observe}, {at: 38.002s, do: deregister}, {at: 52s, do: deregister}]}
    - {name: on-3, node: 2, service: s, ephemeral: true, number: 3, owner: 3,
      actions: [{at: 37s, do: observe}, {at: 38s, do: register}, {at: 38.5s, do: silent}]}
    - {name: off-3, node: 3, service: s, ephemeral: true, number: 3, owner: 3,
      actions: [{at: 37s, do: observe}, {at: 38.002s, do: deregister}, {at: 52s, do: deregister}]}
plan:
  - {at: 11s, fault: {kind: isolate, on: ['node:2'], rejects: true}}
  - {at: 41s, fault: {kind: heal}}
  - {at: 41s, fault: {kind: slow-link, delay: 4ms}}
lasts: 100s
expect: {no-ghost: holds}
