package checker

import (
	"context"

	"muster/checker/internal/discovery"
	"muster/checker/internal/exercise"
	"muster/checker/internal/history"
	"muster/checker/internal/linear"
	"muster/checker/internal/lists"
	"muster/checker/internal/requests"
	"muster/checker/internal/servers"
	"muster/checker/internal/stores"
	"muster/internal/base/verdict"
)

// Property names what a checker judges. Its value is the name in scenario files and reports, such as "no-loss".
type Property = verdict.Property

// The properties.
const (
	// Linearizable: persistent writes and linearizable reads of each service behave as on one machine.
	Linearizable = verdict.Linearizable
	// LocalReads: Linearizable including local reads. Nacos does not promise it, so a scenario that isolates a follower
	// expects a violation.
	LocalReads = verdict.LocalReads
	// MonotonicReads: a client never reads an older state of an instance than it has read before, at any node.
	MonotonicReads = verdict.MonotonicReads
	// Durable: every list shows each acknowledged persistent write from when it must be visible until it is
	// overwritten, and all nodes agree in the end.
	Durable = verdict.Durable
	// Converged: the nodes of each stable group list the same ephemeral instances.
	Converged = verdict.Converged
	// NoLoss: once it must know of it, every node lists an acknowledged registration whose client still sends
	// heartbeats.
	NoLoss = verdict.NoLoss
	// Kept: a node lists the instances whose heartbeats it acknowledges, even during faults.
	Kept = verdict.Kept
	// Spread: an ephemeral write reaches the rest of its group within Bounds.Sync, even while other nodes are down.
	Spread = verdict.Spread
	// NoGhost: an instance whose client deregistered it, or died, is listed by no node after its deadline.
	NoGhost = verdict.NoGhost
	// Expiry: a silent client's instance turns unhealthy and is removed, neither early nor late.
	Expiry = verdict.Expiry
	// Probed: a persistent instance is unhealthy while its server is down, and healthy while it is up.
	Probed = verdict.Probed
	// AsWritten: lists show every field of an instance as it was written, and apply filters and the protect threshold.
	AsWritten = verdict.AsWritten
	// Scoped: no list or push ever shows what was written in another namespace, group, service or cluster.
	Scoped = verdict.Scoped
	// Services: lists of services and namespaces, and the settings of each service, are what clients wrote.
	Services = verdict.Services
	// Listed: every running provider of a team's own applications is listed again after faults.
	Listed = verdict.Listed
	// Pushed: every subscriber holds the list that the nodes agree on. In a run with applications, the subscribers are
	// the consumers.
	Pushed = verdict.Pushed
	// Served: the requests that muster sends to a team's consumers succeed, unless a fault excuses them for a time.
	Served = verdict.Served
	// NoRepeat: a subscriber is not pushed the same list again and again while nothing changes.
	NoRepeat = verdict.NoRepeat
	// Available: every node answers the reads and accepts the writes that its group can serve.
	Available = verdict.Available
	// Steady: a calm cluster elects no leader, suspects no running member, and fails no valid request.
	Steady = verdict.Steady
	// WellFormed: every answer that reports a success has the form that Nacos's API defines.
	WellFormed = verdict.WellFormed
	// Answers: in a calm cluster, the requests that scripts send get the answers of a model of Nacos's API.
	Answers = verdict.Answers
	// OneLeader: no two nodes log that they lead in the same term.
	OneLeader = verdict.OneLeader
	// Stored: an acknowledged write to a store of keys or a stream is there in the end.
	Stored = verdict.Stored
	// KeysLinearizable: writes and reads of each key behave as on one machine.
	KeysLinearizable = verdict.KeysLinearizable
	// Fresh: a read of a key is at most Bounds.Sync stale.
	Fresh = verdict.Fresh
	// Watched: watches deliver each change once and in order.
	Watched = verdict.Watched
	// Leased: the keys of a lease exist while it is renewed, and are removed when it is not.
	Leased = verdict.Leased
	// Alike: the replicas of a store are identical once faults have settled.
	Alike = verdict.Alike
	// Asserted: no assertion fails that a simulated program makes with the Antithesis SDK.
	Asserted = verdict.Asserted
	// Running: no server exits unexpectedly.
	Running = verdict.Running
	// Released: once faults are over and clients are gone, the nodes' connections, goroutines and memory return to the
	// level of an idle cluster.
	Released = verdict.Released
	// Unblocked: at the end of a run, no goroutine of a node is deadlocked or leaked.
	Unblocked = verdict.Unblocked
	// Exercised: there was enough traffic, every fault that the stage supports had an effect, a client's call met a
	// fault, and every condition in Sometimes was met. If it does not hold, the run tested too little to mean anything.
	Exercised = verdict.Exercised
)

// guarantees is the table of properties, in the order in which reports show them.
//
// To add a guarantee:
//
//  1. Name it in internal/base/verdict/verdict.go, and export the name above.
//  2. Write its function in the package below checker/internal that judges the same things, and add its row here.
//     checker/internal/lists/repeats.go is a short example.
//  3. Say which scenarios can decide it in scenarios/defaults_expect.go, and which registries promise it in
//     internal/system/contract.go.
//  4. Add its advice to internal/story/advice.go, its line to reports/meanings.go, and its definition to
//     docs/reference/properties.md. Run make generate.
//  5. Test it on a history that violates it, and with a defect of the node (scenarios/defects.go).
var guarantees = []guarantee{
	{Linearizable, linear.Linearizable},
	{LocalReads, linear.LocalReads},
	{MonotonicReads, lists.MonotonicReads},
	{Durable, lists.Durable},
	{Converged, lists.Converged},
	{NoLoss, lists.NoLoss},
	{Kept, lists.Kept},
	{Spread, lists.Spread},
	{NoGhost, lists.NoGhost},
	{Expiry, lists.Expiry},
	{Probed, lists.Probed},
	{AsWritten, lists.AsWritten},
	{Scoped, lists.Scoped},
	{Services, lists.Services},
	{Listed, discovery.Listed},
	{Pushed, pushed},
	{Served, discovery.Served},
	{NoRepeat, lists.NoRepeat},
	{Available, available},
	{Steady, requests.Steady},
	{WellFormed, requests.WellFormed},
	{Answers, requests.Answers},
	{OneLeader, servers.OneLeader},
	{Released, servers.Released},
	{Unblocked, servers.Unblocked},
	{Stored, stores.Stored},
	{KeysLinearizable, stores.Linearizable},
	{Fresh, stores.Fresh},
	{Watched, stores.Watched},
	{Leased, stores.Leased},
	{Alike, stores.ReplicasIdentical},
	{Asserted, servers.Asserted},
	{Running, servers.Running},
	{Exercised, exercise.Exercised},
}

// pushed judges the consumers of a run with applications, and otherwise muster's own subscribers.
func pushed(ctx context.Context, in history.Input) Verdict {
	if in.HasApplications() {
		return discovery.Pushed(ctx, in)
	}
	return lists.Pushed(ctx, in)
}

// Properties lists them all in the order in which reports show them.
var Properties = func() (all []Property) {
	for _, g := range guarantees {
		all = append(all, g.property)
	}
	return all
}()

// All returns all checkers, in the order of Properties.
func All() (all []Checker) {
	for _, g := range guarantees {
		all = append(all, g)
	}
	return all
}
