seed: 1
plan:
  - {at: 10s, fault: {kind: slow-link, sides: [["node:3"],["node:1","node:2"]], delay: 1s}}
  - {at: 20s, fault: {kind: kill, on: ["node:3"]}}
  - {at: 30s, fault: {kind: restart, on: ["victims"]}}
lasts: 150s
