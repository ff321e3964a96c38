// Package stage holds what the simulated and the live stage share: the settings and the command line of a node, the
// effects of faults on clocks and links, and the events of third-party registries. It must not import a stage.
package stage
