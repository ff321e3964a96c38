// Command registry is one node of a service registry: it turns flags and files into the options of package nodes/node,
// and runs that node.
//
// It runs natively and as a simulated machine's program from the same source, and cannot tell which. It must not know
// the simulator.
package main
