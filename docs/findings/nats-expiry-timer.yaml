# Followers of NATS have a clock behind for 20 s. Once one of them leads, no key expires. See searches.md.
load: {ephemeral_clients: 3, ephemeral_services: 1, silences: [{client: 1, from: 100s}]}
plan:
  - {at: 20s, for: 20s, fault: {kind: clock-jump, on: [followers], offset: -1h}}
  - {at: 50s, for: 10s, fault: {kind: kill, on: [leader]}}
lasts: 200s
