package clients

import (
	"muster/cmd/workload/standalone"
	"muster/registries/store"
)

// Client is [store.Client].
type Client = store.Client

// Inspector is [store.Inspector].
type Inspector = store.Inspector

// Watcher is [store.Watcher].
type Watcher = store.Watcher

// Operator is [store.Operator].
type Operator = store.Operator

// Member is [store.Member].
type Member = store.Member

// Connect is [store.Connect].
type Connect = store.Connect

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
