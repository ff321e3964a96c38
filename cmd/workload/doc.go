// Command workload runs the clients of a service registry. They register, send heartbeats, update, deregister, query
// and subscribe: over HTTP like Nacos 1.x clients, over gRPC like 2.x clients, or through the driver that --registry
// names.
//
// With a model.Variety they also use scopes, filters and services, and vary the form and the values of their
// requests.
//
//	workload --nodes n1=http://10.0.0.1:8848,n2=http://10.0.0.2:8848 --load '{"persistent_clients":3,…}' --seed 7
//
// Standard output is the history: one model.Record per line, each in one write. An operation is printed when it is
// invoked and again when it completes. Records carry no time, since this machine's clock may be wrong; the reader
// stamps them with true time. Diagnostics go to standard error as JSON lines. All choices come from the seed, so the
// same responses lead to the same requests.
//
// A client makes one call at a time. Over HTTP, a heartbeat that times out therefore delays those of its other
// instances.
//
// If MUSTER_USERNAME and MUSTER_PASSWORD are set, each client logs in, and renews its token before it expires.
// registries/access has the other variables, for TLS and for the logins of other registries.
//
// With --balanced, the clients that register and query are behind a load balancer.
//
// With --operations, it performs the routine operations of a plan when the stage asks.
//
// With --beside and --part, several processes share the clients of one load. With --spares, clients leave out the nodes
// that have not started.
//
// With --clean NAMESPACE it only removes what runs have left in that namespace; --load names their services and
// protocols. With --check PROTOCOL it only tries each node, and with --roles it asks who leads.
//
// The same program runs natively and on a simulated machine. On SIGINT, on SIGTERM and after --for, it records pending
// operations as unknown or failed and exits. SIGUSR1 makes the clients stop as they do at Load.Stop.
//
// A stage starts it next to the nodes, and checkers read its output. It must not know about faults or judge responses.
//
// This package only reads the command line, and lists the drivers. The work is done in internal, where each package
// imports only those after it:
//
//	clients   the kinds of client, and how to add one
//	stores    the clients of a load that uses the server as a store
//	trial     --trial, --check and --roles
//	cleanup   --clean
//	worker    what all kinds share: the clock, the choice of a node, retries, and recorded calls
//	protocol  calls over HTTP, over gRPC or through a driver
//	history   the recording
//	naming    the names of services, and the addresses of instances
//	draw      random streams
package main
