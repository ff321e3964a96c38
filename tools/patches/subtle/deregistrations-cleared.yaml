seed: 1
load:
  ephemeral_clients: 4
  scripted:
    - name: orders
      node: 1
      number: 1
      ephemeral: true
      service: orders
      actions: [{at: 15s, do: register}, {at: 22s, do: deregister}]
    - name: billing
      node: 1
      number: 1
      ephemeral: true
      service: billing
      actions: [{at: 22.3s, do: register}]
    - name: reader
      node: 2
      ephemeral: true
      service: orders
      actions: [{at: 16s, do: observe, every: 1s, until: 60s}]
lasts: 80s
