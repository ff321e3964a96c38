// Package registry holds one node's state: services, clients and their instances, operators' metadata, and the views
// that queries return. It follows the object model of Nacos 2.x (naming/core/v2):
//
//   - A service is identified by namespace, group and name. Its first registration makes it ephemeral or persistent.
//     If different nodes have accepted different kinds, it lists both, and counts as persistent.
//   - A client owns what it publishes: one instance or batch per service. An HTTP client is identified by its
//     instance's address, as "ip:port#true" (ephemeral) or "ip:port#false" (persistent).
//   - Operators' metadata are stored apart from published values and override them in the view. For an
//     instance they are weight, enabled and key-value pairs; for a service, threshold, selector and clusters.
//   - A connected client ([Registry.Connect]) publishes and subscribes until its connection ends. Subscriptions are not
//     replicated.
//   - An HTTP client may subscribe with a UDP port ([Registry.SubscribeSocket]). It expires 30 s after its last query.
//   - A view is computed on the first query and [ViewDelay] after a change, so a burst of changes costs one
//     computation. It is then pushed to subscribers ([Registry.OnView]).
//
// # Profiles
//
// In profile nacos1 (Nacos 1.x: naming/core) a service is a list of instances. Each is identified by address and
// cluster and is ephemeral or persistent on its own. Each gets its own client, so the model above still applies;
// profile.go holds the differences. An update registers the instance again instead of setting operators' metadata.
// Members compare lists instead of clients (list.go).
//
// # Sources of state
//
// State changes in three ways:
//   - From clients: RegisterEphemeral, DeregisterEphemeral and Beat. OnClientChange reports each change to Distro.
//   - From peers: ApplySync, ApplyRemoval, ApplyDeregistration, ApplySummary, DropUnlisted, Adopt and ApplyReceipt.
//   - From Raft: ApplyCommand. This state is the same on every node: persistent instances, explicitly created services
//     and operators' metadata.
//
// A client's request beyond [Limits] fails with [ErrFull]. Updates from peers and Raft never do, so that members do not
// diverge. [Registry.Admit] checks a command before it is proposed.
//
// # Conflicts between nodes
//
// Nacos applies whatever a peer sends. When a partition heals, an isolated node therefore deletes instances that kept
// sending heartbeats on the other side. Here the node that last heard from the client wins. Every message states the
// time since the client's last registration, deregistration or heartbeat, and a receiver with more recent information
// refuses it. Only durations are compared, so clock offsets do not matter. A deregistration also wins over heartbeats
// that arrive after it, which may have been delayed (deregistered.go). If an address is in several services, the
// winner takes over the instances that it has missed (merge.go). While the nodes disagree on who is responsible, each
// reports every heartbeat, and checks every HTTP client (ownership.go).
//
// A Registry is safe for concurrent use. It starts no goroutines other than timers. It must not know about requests
// (httpapi), expiry (liveness), peers (distro) or Raft (consensus).
package registry
