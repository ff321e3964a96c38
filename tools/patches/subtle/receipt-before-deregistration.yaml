# An owner loses power just after it has served a forwarded deregistration.
seed: 1
load:
  ephemeral_clients: 1
  operations_per_second: 2
  scripted:
    - name: leaver
      node: n1
      owner: n2
      service: rare
      ephemeral: true
      number: 1
      actions: [{at: 10s, do: register}, {at: 20s, do: deregister}]
plan:
  - {at: 20300ms, for: 45s, fault: {kind: crash, on: [n2]}}
shift: 0s
objectives: {dead_listed: 10s}
