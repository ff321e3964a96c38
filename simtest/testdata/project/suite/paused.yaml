# Short scenarios, whose checks do not depend on the speed of the host.
- name: paused
  load: {warm_up: 1s, stop: 9s, steady_calls: {interval: 0s}}
  plan:
    - {at: 3s, fault: {kind: pause, on: [leader]}}
    - {at: 6s, fault: {kind: resume, on: [victims]}}
  lasts: 10s
  expect: {scoped: holds}
- name: impatient
  load: {warm_up: 1s, stop: 9s, steady_calls: {interval: 0s}}
  plan:
    - {at: 3s, fault: {kind: pause, on: [leader]}}
    - {at: 6s, fault: {kind: resume, on: [victims]}}
  lasts: 10s
  expect: {scoped: holds}
  objectives: {write_outage: 10ms}
