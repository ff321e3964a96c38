lasts: 4s
load: {warm_up: 0s, stop: 3s, steady_calls: {interval: 0s}}
expect: {scoped: holds, expiry: holds}
