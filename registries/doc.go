// Package registries defines the driver of a registry such as etcd: how to install, start and query a node, and how
// clients register and discover instances. Each driver is a package below, and package known lists them.
//
// Stages use the nodes' side and the workload uses the clients'. Drivers know nothing of either, or of faults.
package registries
