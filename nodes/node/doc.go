// Package node puts a node of the registry together from the packages beside it, and runs it in this process:
//
//	n, err := node.Start(ctx, node.Options{Address: "127.0.0.1:8848", Data: folder, Log: log})
//
// It runs natively and on a simulated machine from the same source, and cannot tell which. It holds no rule of its own
// on what a registry does: those are in the packages that it wires. What a command line or a file says is the business
// of cmd/registry.
package node
