package simulated

import (
	"muster/internal/runner/execution"
	"muster/scenarios/size"
	"muster/sim/machine"
)

func sizeOf(d execution.Deployment) size.Run {
	return size.Run{Load: d.Load, Nodes: d.Cluster.Nodes, Lasts: d.Lasts}
}

// memoryLimit returns the sim.Program.MemoryLimit of a deployment's machines. A small load keeps the default, which
// ends a program that leaks. Any other gets all that a machine can address, since only memory in use costs anything.
func memoryLimit(d execution.Deployment) uint64 {
	const maximum = 4 << 30
	if sizeOf(d).Node().Total() < machine.DefaultMemoryLimit/16 {
		return 0
	}
	return maximum
}

// hasLargeOutput reports whether a deployment's clients print so much that even a normal trace is worth compressing.
func hasLargeOutput(d execution.Deployment) bool { return sizeOf(d).History().Total() >= 32<<20 }
