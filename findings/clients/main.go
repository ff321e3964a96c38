package clients

import (
	"muster/cmd/workload/standalone"
	"muster/registries/store"
)

// The types of package store, by their released names.
type (
	Client    = store.Client
	Inspector = store.Inspector
	Watcher   = store.Watcher
	Operator  = store.Operator
	Member    = store.Member
	Connect   = store.Connect
)

// The errors of package store.
var (
	ErrRefused  = store.ErrRefused
	ErrMismatch = store.ErrMismatch
)

// Unprivileged is [store.Unprivileged].
func Unprivileged(name string) bool { return store.Unprivileged(name) }

// Key is [store.Key].
func Key(name string, number int) string { return store.Key(name, number) }

// Main is [standalone.Main].
func Main(connect Connect) { standalone.Main(connect) }
