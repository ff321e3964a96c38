// Package clients runs a load (model.Load.Store) against a server of keys or streams, and prints the history. A main
// package for each server supplies the official client library. Nothing here knows of the simulator or of a bug.
package clients
