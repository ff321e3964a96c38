// Package clients keeps the released names of the clients of a store.
//
// Deprecated: Use packages muster/registries/store and muster/cmd/workload/standalone.
package clients
