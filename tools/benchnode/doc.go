// Command benchnode benchmarks cmd/registry. It starts a node, loads it over loopback, and reads the node's CPU time
// and memory from Linux's /proc. CPU time per operation is the main figure, because rates depend on the machine's other
// load.
//
// It prints a table beside the figures of a real Nacos 2.5.1 and of r-nacos 0.8.8, and writes it as JSON. `make
// bench-node` runs it.
//
// It has its own load generator, because package client's redo, caches and keep-alive would cost more than the node.
package main
