// Command registry is one node of a service registry: it turns flags and files into the options of package nodes/node,
// and runs that node.
//
// It runs natively and as a simulated machine's program from the same source, and cannot tell which. It must not know
// the simulator.
//
// # Known weaknesses
//
// After a partition, a late heartbeat can bring back a deregistered instance until it expires, in three cases:
//   - The heartbeat is a full one, with the parameter beat.
//   - The deregistration came within a second of the registration, but at another node or after a restart.
//   - A member runs an older release.
//
// Suppose that a registration and a deregistration are less than a second apart, and no heartbeat follows for 7 s.
// Nodes then order the two by their estimated times. A slow link or a drifting clock can reverse that order, and so
// keep or remove the instance wrongly. If the writes are only milliseconds apart, any link can reverse it; see
// tools/soak/testdata/known/writes-in-one-instant.yaml.
//
// Suppose that an address is in the services orders and stock. After a partition, a request for orders can undo a write
// in stock. That needs an instance that never expires, a member of an older release, or a node whose list of recent
// deregistrations (3 minutes) has overflowed.
//
// While links fail, a full heartbeat can reach a node before the registration does. It then counts as a later
// registration, with the heartbeat's values.
//
// A node that takes over a client which it never knew drops that client if the node is full, or if one of the client's
// instances would never expire.
//
// A data folder that has no cluster ID yet is trusted. A node that cannot reach its listed members cannot find out that
// its folder is of another cluster, and serves it.
package main
