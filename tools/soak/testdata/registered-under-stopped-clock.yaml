# Each registration makes a dead instance healthy again. A node must notice that although its wall clock is stopped.
seed: 1
cluster: {nodes: 1}
load:
  scripted:
    - name: writer
      node: 1
      actions:
        - at: 8s
          do: send
          request: POST /nacos/v1/ns/instance?serviceName=shop&ip=10.2.0.1&port=80&ephemeral=false
          every: 100ms
          until: 58s
plan:
  - {at: 7s, fault: {kind: clock-freeze, on: ['node:1']}}
lasts: 60s
expect: {asserted: holds}
