// Package clients runs a workload (model.Load.Store) against a key-value or stream server, and prints the history. A
// main package for each server supplies the official client library. The clients know nothing about the simulator or
// any particular bug.
package clients
