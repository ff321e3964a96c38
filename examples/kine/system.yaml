name: kine
server: github.com/k3s-io/kine@v0.17.6
tags: [nats]
ports: [2379, 4222, 6222]
arguments:
  - "--listen-address={{.Address}}"
  - "--metrics-bind-address=0"
  - '--endpoint=nats://{{.Address 1}}?replicas=3&stdoutLogging&serverConfig={{.File "/etc/nats.conf"}}'
environment: {GOMEMLIMIT: 200MiB}
files: {/etc/nats.conf: nats.conf}
log: {leader: "new stream leader for '\\$G > KV_kine'"}
adapter: ./adapter
promises: {leader: true, persistent: true, pushes: true, lease: 15s}
tolerances: [needs-majority, slow-failover, stale-route, failed-disk-call, goroutine-leak]
