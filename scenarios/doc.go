// Package scenarios defines scenarios, holds their [Catalog] and runs them. A [Scenario] is a value: a cluster, a load,
// a plan of faults and the expected verdicts. The files fault_*.go build faults, whose kinds are defined in model/run.
// A fault names its targets by [Role], such as the current leader. An [Injection] is a fault with its
// roles resolved to machines.
//
// [Drive] runs a scenario on a stage and writes a run folder. A run in progress is an [Execution], which some stages
// can fork or checkpoint. [Together] uses forks to simulate a shared beginning only once.
//
// A [Stage] is where a scenario runs: scenarios/simulated on simulated machines, scenarios/live on real processes. This
// package imports model and checker. It must not import a stage, the simulator, the node or reports.
package scenarios
