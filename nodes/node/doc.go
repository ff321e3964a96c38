// Package node assembles a registry node and runs it in this process:
//
//	n, err := node.Start(ctx, node.Options{Address: "127.0.0.1:8848", Data: folder, Log: log})
//
// The same source runs natively and on simulated machines. The registry's rules are in the packages that it wires.
// Flags and settings files are handled by cmd/registry.
package node
