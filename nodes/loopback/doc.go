// Package loopback finds addresses on this machine for nodes that tests and measurements start as processes.
//
// A node needs four ports, which must still be free when it restarts. Nodes therefore get their own loopback address if
// the system has several. No other program listens there, and outgoing connections from 127.0.0.1 cannot take its
// ports.
//
// Only tests and benchmarks use this package. It must know nothing about a node but its ports.
package loopback
