name: soak-6735-0533
# Polls time out at paused nodes, which push once they resume. The subscribers are still backing off.
seed: 848300
profiles: [nacos1]
plan:
  - {at: 13.5s, fault: {kind: long-tail, delay: 100ms, share: 0.065}}
  - {at: 15.5s, fault: {kind: heal}}
  - {at: 22.8s, fault: {kind: crash, on: ['node:2'], optional: true}}
  - {at: 24.3s, within: 200ms, fault: {kind: disk-errors, on: ['node:3', 'node:2'], optional: true, share: 0.16}}
  - {at: 24.9s, within: 2.1s, fault: {kind: restart, on: [victims]}}
  - {at: 28.2s, fault: {kind: pause, on: [all], optional: true}}
  - {at: 30.7s, fault: {kind: disk-repair, on: [victims]}}
  - {at: 30.7s, within: 2.2s, fault: {kind: restart, on: [victims]}}
  - {at: 46.2s, fault: {kind: resume, on: [victims]}}
