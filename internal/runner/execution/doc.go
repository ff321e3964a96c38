// Package execution runs resolved scenarios. Start reading at drive.go: [Drive] runs one on a [Stage] and writes a run
// folder, which package checker judges. An [Injection] is a fault with its roles resolved to machines. A run in
// progress is an [Execution], which some stages can fork or checkpoint. [Together] uses forks to simulate a shared
// beginning only once.
//
// There are two stages: internal/runner/simulated on simulated machines, and internal/runner/live on real processes.
// This package must not import a stage, the simulator, the node or reports.
package execution
