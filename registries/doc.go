// Package registries is what muster knows of registries that people run, beside its own node: how a node of each is
// had, started and asked how it stands, and how clients register, find each other and go. Each registry is a package
// below, and package known lists them.
//
// Its place in the house: the stages start and ask nodes, the workload plays the clients. It knows neither, nor
// what befalls a cluster.
package registries
