// Package registries defines the driver of a registry such as etcd: how to install, start and query a node, and how
// clients register and discover instances. Each driver is a subpackage. Start reading at registry.go for the server's
// side, which stages use, and client.go for the clients' side, which the workload uses.
//
// Drivers know nothing about stages, workloads or faults. internal/runner/system/servers.go turns a driver's [Facts]
// into the description that the harness reads. The steps for a new capability or timer are in
// internal/runner/system/capabilities.go and internal/runner/system/timers.go.
//
// # Adding a registry
//
// A system file needs no change to muster; see docs/reference/system-files.md. Write a driver only if muster must fetch
// the server, or use it as a --target:
//
//  1. Copy registrytest/phonebook_test.go, a small complete driver, into a new subpackage. Add it to All in
//     known/known.go.
//  2. If it has its own protocol, set Facts.Own. Implement Connect in a further subpackage, so that muster does not
//     link the client library, and add that to cmd/workload/drivers.go.
//  3. If it is pure Go, set Facts.Guest and Facts.Adapter. It then runs on simulated machines too.
//  4. Declare the tolerances that its design needs in Facts.Weaknesses, and what its lists can show in
//     Facts.Traits.Shows. For searches, declare Facts.Store and Facts.Triggers. Add its row to
//     cmd/muster/measurable_test.go.
//  5. Test it with registrytest.Holds on a registrytest.Cluster. MUSTER_FETCH=1 lets that test fetch the server.
package registries
