# Scenarios that repeat experiments of nacos-timings.json, for measured_test.go.

- name: expiry-http
  load: &silent
    ephemeral_clients: 2
    subscribers: 0
    operations_per_second: 0
    leaving: 0
    observe_interval: 100ms
    silences: [{client: e1, from: 20s}]
  lasts: 65s
  # The seed moves the silences and faults among the nodes' periodic tasks.
  <<: &timed {shift_within: 5s, expect: {exercised: holds}, bounds: {min_operations: 1}}
- {name: expiry-grpc, load: {<<: *silent, protocol: grpc}, lasts: 65s, <<: *timed}
- {name: expiry-nacos1, profiles: [nacos1], load: *silent, lasts: 65s, <<: *timed}

# change_delay covers both lists and pushes, so a load has either observers or subscribers.
- name: lists-http
  load: &listed
    ephemeral_clients: 1
    subscribers: 0
    operations_per_second: 0
    leaving: 0
    observe_interval: 45ms
    roll_calls: []
  lasts: 20s
  <<: *timed
- {name: lists-grpc, load: {<<: *listed, protocol: grpc}, lasts: 20s, <<: *timed}
- name: push-udp-cluster-nacos1
  profiles: [nacos1]
  load: &pushed
    ephemeral_clients: 2
    ephemeral_services: 1
    subscribers: 3
    operations_per_second: 0
    leaving: 1
    stop: 15s
    observe_interval: 0s
    roll_calls: []
  lasts: 20s
  <<: *timed
- {name: push-udp-nacos1, profiles: [nacos1], cluster: {nodes: 1}, load: *pushed, lasts: 20s, <<: *timed}
- {name: push-udp, cluster: {nodes: 1}, load: *pushed, lasts: 20s, <<: *timed}
- {name: push-grpc, cluster: {nodes: 1}, load: {<<: *pushed, protocol: grpc}, lasts: 20s, <<: *timed}
- {name: push-grpc-cluster, load: {<<: *pushed, protocol: grpc}, lasts: 20s, <<: *timed}

- name: kill-leader-as-nacos
  cluster: {as_nacos: true}
  load: &steady
    ephemeral_clients: 9
    subscribers: 0
    operations_per_second: 0
    leaving: 0
    silences: []
    roll_calls: []
    failover_probe: 250ms
    # The measurements were not made with the SDK.
    timeout: 3s
    random_nodes: false
  plan: [{at: 30s, fault: {kind: kill, on: [leader]}}]
  lasts: 55s
  <<: *timed
- name: pause-as-nacos
  cluster: {as_nacos: true}
  load: *steady
  plan: [{at: 30s, fault: {kind: pause, on: [follower]}}, {at: 60s, fault: {kind: resume, on: [victims]}}]
  lasts: 75s
  <<: *timed
- name: isolate-follower-60s
  load: &written
    <<: *steady
    failover_probe: 0s
    scripted:
      - name: w1
        node: 1
        owner: 1
        number: 1
        service: durable
        actions: &writes [{at: 28s, do: register, every: 2s, until: 100s}]
      - {name: w2, node: 2, owner: 2, number: 2, service: durable, actions: *writes}
      - {name: w3, node: 3, owner: 3, number: 3, service: durable, actions: *writes}
  plan: &isolated [{at: 30s, fault: {kind: isolate, on: [follower]}}, {at: 90s, fault: {kind: heal}}]
  lasts: 165s
  <<: *timed
- {name: isolate-follower-60s-nacos1, profiles: [nacos1], load: *written, plan: *isolated, lasts: 165s, <<: *timed}
- name: isolate-leader-20s
  load: *steady
  plan: [{at: 30s, fault: {kind: isolate, on: [leader]}}, {at: 50s, fault: {kind: heal}}]
  lasts: 70s
  <<: *timed
# TCP retransmits the data of the first cut only after the second is over.
- name: isolate-leader-again
  load: *steady
  plan:
    - {at: 30s, fault: {kind: isolate, on: [leader]}}
    - {at: 90s, fault: {kind: heal}}
    - {at: 112s, fault: {kind: isolate, on: [leader]}}
    - {at: 132s, fault: {kind: heal}}
  lasts: 150s
  <<: *timed
- name: one-way
  load: *steady
  plan: [{at: 30s, fault: {kind: cut, sides: [["node:1"], ["node:2"]]}}, {at: 90s, fault: {kind: heal}}]
  lasts: 100s
  <<: *timed
- name: slow-restart
  cluster: {failpoints: {muster/nodes/membership/startsSlowly: return(true)}}
  load: *steady
  plan: [{at: 30s, fault: {kind: kill, on: [follower]}}, {at: 50s, fault: {kind: restart, on: [victims]}}]
  lasts: 125s
  <<: *timed
