lasts: 4s
load: {warm_up: 0s, stop: 3s, roll_calls: []}
expect: {scoped: holds, expiry: holds}
