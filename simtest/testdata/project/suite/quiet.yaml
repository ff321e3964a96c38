load: {warm_up: 0s, stop: 3s, roll_calls: []}
lasts: 4s
expect: {scoped: holds}
