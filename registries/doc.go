// Package registries defines the driver of a registry such as etcd: how to install, start and query a node, and how
// clients register and discover instances. Each driver is a subpackage, and package known lists them.
//
// Stages use a driver's server side, and the workload uses its client side. Drivers know nothing about stages,
// workloads or faults. Package muster/internal/system turns a driver's [Facts] into the description that the harness
// reads. It has the steps for adding a capability or a timer.
package registries
