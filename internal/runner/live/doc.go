// Package live runs scenarios in real time, on processes of this host.
//
// If it may create network namespaces, each process is a machine on a private bridge, and links can be cut, delayed,
// rate-limited and made lossy. Otherwise all processes share the loopback interface. Signals pause, slow down and kill
// programs. Disks can be filled if a tmpfs can be mounted, and clocks can be skewed for Java servers and for the nodes
// that muster's commands build. Any other fault is skipped, and the run records why. The commands refuse it beforehand.
//
// A Target runs the workload against an existing cluster without harming it. It injects no faults, and writes only to a
// namespace of its own, which it empties at the end.
//
// Both implement execution.Stage, and know programs only by their command lines and output. The package must not import
// the node, and takes only the models of a link and a clock from the simulator.
package live
