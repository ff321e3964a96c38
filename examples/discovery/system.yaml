name: discovery
server: github.com/bilibili/discovery/cmd/discovery@v1.2.0
arguments: [-conf, /etc/discovery.toml]
files: {/etc/discovery.toml: discovery.toml.tmpl}
start_interval: 1s # nodes that start together can stay split: see cold-start.yaml
adapter: ./adapter
promises: {leader: false, persistent: false, watches: true, heartbeat: 30s, lease: 90s, self_preservation: true,
  converge: 4m}
tolerances: [unreplicated-write, memory-only, wall-clock, goroutine-leak]
known: known.yaml
avoid: {overlapping-restarts: "discovery#cold-start", wrong-clocks: "discovery#future-timestamp"}
