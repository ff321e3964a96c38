// Package stage holds what the simulated and the live stage share: the command line and settings of nodes, the
// versions of a run, faults of clocks, and the events of third-party registries.
// It must not import a stage.
package stage
