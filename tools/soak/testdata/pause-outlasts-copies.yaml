# A node that was paused for longer than the age of a copy removed the copies of live clients when it resumed. The
# copies of the clients that have died meanwhile must still go.
name: pause-outlasts-copies
seed: 1
load:
  ephemeral_clients: 9
  subscribers: 3
  operations_per_second: 0
  observe_interval: 1s
  leaving: 0
  silences: [{client: 1, from: 20s}, {client: 2, from: 20s}, {client: 3, from: 20s}]
plan:
  - {at: 15s, fault: {kind: pause, on: [n1]}}
  - {at: 215s, fault: {kind: resume, on: [n1]}}
