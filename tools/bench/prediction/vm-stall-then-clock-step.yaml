name: vm-stall-then-clock-step
claim: When a node's virtual machine stalls, wakes with its clock 45 s ahead and is later stepped back by NTP, no live instance expires and no acknowledged write is lost.
load: {timeout: 3s, random_nodes: false}
plan:
  - {at: 13s, fault: {kind: pause, on: ["node:2"]}}
  - {at: 14s, fault: {kind: clock-jump, on: ["node:2"], offset: 45s}}
  - {at: 23s, fault: {kind: resume, on: ["node:2"]}}
  - {at: 40s, fault: {kind: clock-reset, on: ["node:2"]}}
