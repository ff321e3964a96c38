// Package stage holds what the simulated and the live stage share: the settings that nodes start with, faults of
// clocks, and the events of third-party registries. It must not import a stage.
package stage
