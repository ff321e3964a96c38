package checker

import (
	"context"

	"muster/checker/history"
	"muster/checker/internal/discovery"
	"muster/checker/internal/exercise"
	"muster/checker/internal/linear"
	"muster/checker/internal/lists"
	"muster/checker/internal/requests"
	"muster/checker/internal/servers"
	"muster/checker/internal/stores"
	"muster/checker/verdict"
)

// guarantees is the table of properties, in the order in which reports show them.
//
// To add a guarantee:
//
//  1. Name it in checker/verdict/verdict.go, and export the name above.
//  2. Write its function in the package below checker/internal that judges the same things, and add its row here.
//     checker/internal/lists/repeats.go is a short example.
//  3. Say which scenarios can decide it in scenarios/defaults_expect.go, and which registries promise it in
//     internal/runner/system/contract.go.
//  4. Add its advice to checker/story/advice.go, its phrase to checker/verdict/phrase.go, and its definition to
//     docs/reference/properties.md. Run make generate.
//  5. Test it on a history that violates it, and with a defect of the node (scenarios/defects.go).
var guarantees = []guarantee{
	{verdict.Linearizable, linear.Linearizable},
	{verdict.LocalReads, linear.LocalReads},
	{verdict.MonotonicReads, lists.MonotonicReads},
	{verdict.Durable, lists.Durable},
	{verdict.Converged, lists.Converged},
	{verdict.NoLoss, lists.NoLoss},
	{verdict.Kept, lists.Kept},
	{verdict.Spread, lists.Spread},
	{verdict.NoGhost, lists.NoGhost},
	{verdict.Expiry, lists.Expiry},
	{verdict.Probed, lists.Probed},
	{verdict.AsWritten, lists.AsWritten},
	{verdict.Scoped, lists.Scoped},
	{verdict.Services, lists.Services},
	{verdict.Listed, discovery.Listed},
	{verdict.Pushed, pushed},
	{verdict.Served, discovery.Served},
	{verdict.NoRepeat, lists.NoRepeat},
	{verdict.Available, available},
	{verdict.Steady, requests.Steady},
	{verdict.WellFormed, requests.WellFormed},
	{verdict.Answers, requests.Answers},
	{verdict.OneLeader, servers.OneLeader},
	{verdict.Released, servers.Released},
	{verdict.Unblocked, servers.Unblocked},
	{verdict.Stored, stores.Stored},
	{verdict.KeysLinearizable, stores.Linearizable},
	{verdict.Fresh, stores.Fresh},
	{verdict.Watched, stores.Watched},
	{verdict.Leased, stores.Leased},
	{verdict.Alike, stores.ReplicasIdentical},
	{verdict.Asserted, servers.Asserted},
	{verdict.Running, servers.Running},
	{verdict.Exercised, exercise.Exercised},
}

// pushed judges the consumers of a run with applications, and otherwise muster's own subscribers.
func pushed(ctx context.Context, in history.Input) verdict.Verdict {
	if in.HasApplications() {
		return discovery.Pushed(ctx, in)
	}
	return lists.Pushed(ctx, in)
}

// Properties lists them all in the order in which reports show them.
var Properties = func() (all []verdict.Property) {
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
