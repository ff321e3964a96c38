load: {warm_up: 0s, stop: 3s, steady_calls: {interval: 0s}}
lasts: 4s
expect: {scoped: holds}
