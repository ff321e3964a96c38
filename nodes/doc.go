// Package nodes holds muster's own registry, in its subpackages. The registry has the API of Nacos, and its two paths:
//
//	client ─► httpapi, grpcapi ─┬─ ephemeral ──► registry ─► distro ─► the other nodes      (AP)
//	                            └─ persistent ─► consensus ─► registry on every node        (CP)
//
// Start reading at node/node.go, which connects the parts. The program is cmd/registry. It runs from the same source
// natively and on simulated machines, so it imports nothing of this module but model and nodes.
//
// # Where to change what
//
//	Distro's sync: what a node sends, and when    distro/target.go; its delays are in distro/distro.go
//	how a node handles a peer's sync              distro/receive.go
//	which copy of a client wins                   registry/sync.go
//	how a starting node gets its copies           distro/load.go
//	which node is responsible for a client        membership/owner.go, httpapi/forward.go
//	when a silent instance expires                liveness/liveness.go
//	Raft, on hashicorp/raft                       consensus/consensus.go
//	Raft's writes and linearizable reads          consensus/apply.go, consensus/read.go
//	what a committed command does                 registry/command.go
//	Raft's log on disk                            storage/log.go
//	a route of the HTTP API                       httpapi/routes.go
//	a request over gRPC                           grpcapi/grpcapi.go
//	pushes to subscribers                         push/push.go
//	health checks of persistent instances         probe/probe.go
//	logins and permissions                        auth/guard.go
//	a deliberate bug, behind a failpoint          defect/doc.go, and a row in scenarios/defects.go
//	a flag or a setting                           cmd/registry/flags.go, node/options.go
//
// Package client calls a registry as Nacos's SDKs do, and package golden holds recordings of real clusters. After a
// change, make regress AGAINST=HEAD says whether clients notice it.
package nodes
