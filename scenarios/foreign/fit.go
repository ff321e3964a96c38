package foreign

import (
	"cmp"
	"fmt"
	"slices"

	"muster/checker"
	"muster/model"
	"muster/model/run"
	"muster/registries"
	"muster/scenarios"
)

// Fit adapts a scenario to a registry: clients renew at its interval, and only what it promises is judged. A scenario
// without faults may also keep NoLoss and NoGhost. The expectations and bounds of a scenario file apply as written,
// whatever the registry promises. If the registry has no leader, the roles Leader and Follower become Any. Fit returns
// an error for a scenario that needs muster's own node.
func Fit(scenario scenarios.Scenario, registry registries.Registry) (scenarios.Scenario, error) {
	facts := registry.Facts()
	if why := onlyOurs(scenario, facts); why != "" {
		return scenario, fmt.Errorf("%s cannot run on %s: %s", scenario.Name, facts.Name, why)
	}
	promises, load := facts.Promises, &scenario.Load
	load.BeatInterval, load.Variety = promises.Renewal, model.Variety{}
	if !promises.Linearizable {
		load.ReadModes = []model.ReadMode{model.ReadLocal}
	}
	calm, fromFile := len(scenario.Plan) == 0 && scenario.Draw == nil, scenario.File != ""
	if !promises.Persistent {
		load.EphemeralClients += load.PersistentClients
		load.PersistentClients, load.PersistentServices = 0, 0
	}
	expect := scenarios.Expect{}
	for property, outcome := range scenario.Expect {
		// Without faults, every registry lists live instances, and drops dead ones unless it preserves them.
		obvious := property == checker.NoLoss ||
			property == checker.NoGhost && (len(load.Silences) == 0 || !promises.Preserves)
		if fromFile || Promises(registry, property) || calm && obvious {
			expect[property] = outcome
		}
	}
	// The catalog's scenarios do not name this property, since muster's node does not promise it.
	if _, named := expect[checker.MonotonicReads]; promises.Sessions && !named && load.OperationsPerSecond > 0 {
		expect[checker.MonotonicReads] = checker.Holds
	}
	scenario.Expect = expect
	var written checker.Bounds
	if fromFile {
		written = scenario.Bounds
	}
	bounds := &scenario.Bounds
	if promises.Converges > 0 && !calm && written.Converge == 0 {
		scenario.Lasts += max(0, promises.Converges-bounds.OrDefaults().Converge)
		bounds.Converge = promises.Converges
	}
	if promises.Lease > 0 {
		bounds.RemovedAfter = cmp.Or(written.RemovedAfter, promises.Lease)
		bounds.UnhealthyAfter = cmp.Or(written.UnhealthyAfter, bounds.RemovedAfter)
		bounds.ExpirySlack = cmp.Or(written.ExpirySlack, promises.Slack)
	}
	// Its nodes report only who leads. The catalog's conditions on the clients' history describe muster's own node.
	scenario.Sometimes = slices.DeleteFunc(slices.Clone(scenario.Sometimes), func(c checker.Condition) bool {
		inHistory := c == checker.WriteRefused || c == checker.ViewsDiffered
		return !(c == checker.LeaderChanged && promises.Leads || inHistory && fromFile)
	})
	if !promises.Leads {
		scenario.Plan = slices.Clone(scenario.Plan)
		for i := range scenario.Plan {
			fault := &scenario.Plan[i].Fault
			fault.On, fault.Sides = leaderless(fault.On), slices.Clone(fault.Sides)
			for j := range fault.Sides {
				fault.Sides[j] = leaderless(fault.Sides[j])
			}
		}
	}
	return scenario, nil
}

// Promises reports whether a registry is judged by a property under faults.
func Promises(registry registries.Registry, property checker.Property) bool {
	promises := registry.Facts().Promises
	switch property {
	case checker.NoGhost:
		// A client that does not know whether it registered does not deregister. If none does, there is nothing to
		// judge.
		return promises.Agrees && !promises.Breaks
	case checker.NoLoss, checker.AsWritten, checker.Available:
		return promises.Agrees
	case checker.Converged:
		return promises.Agrees || promises.Reconciles
	case checker.Kept:
		return promises.Agrees && !promises.MayOmit
	case checker.Spread:
		return promises.Agrees && !promises.MayLag
	case checker.MonotonicReads:
		return promises.Sessions
	case checker.Expiry:
		return !promises.Preserves
	case checker.Durable:
		return promises.Persistent
	case checker.Unblocked:
		return registry.Facts().Guest != nil
	case checker.Linearizable:
		return promises.Persistent && promises.Linearizable
	}
	return property == checker.Scoped || property == checker.Exercised
}

// Takes returns an error that wraps scenarios.ErrUnsupported for a fault that only muster's own node supports.
func Takes(kind run.Kind) error {
	if family := kind.Family(); family == run.MembershipFamily || family == run.DefectFamily ||
		kind == run.KindUpgrade || kind == run.KindMove {
		return fmt.Errorf("%w: this fault requires muster's own node", scenarios.ErrUnsupported)
	}
	return nil
}

// onlyOurs returns why a scenario does not fit a registry, or "" if it does.
func onlyOurs(scenario scenarios.Scenario, facts registries.Facts) string {
	switch load := scenario.Load; {
	case scenario.Cluster.Accounts != nil:
		return "its clients log in with Nacos accounts"
	case len(scenario.Cluster.Arguments) > 0 || len(scenario.Cluster.Failpoints) > 0:
		return "it starts its nodes with flags or defects that only muster's own node has"
	case load.Protocol == model.GRPC && facts.Own:
		return "its clients use Nacos's gRPC protocol"
	case load.Servers > 0:
		return "it needs the registry to probe its instances"
	case load.Variety.Shares():
		return "its clients rely on the services, filters and overrides of muster's own node"
	case load.Variety.AddsClients():
		return "the clients of its variety need muster's own node"
	case len(load.Scripted) > 0:
		return "its clients follow scripts written for Nacos"
	}
	return ""
}

// leaderless replaces the roles Leader and Follower by Any.
func leaderless(roles []scenarios.Role) []scenarios.Role {
	roles = slices.Clone(roles)
	for i, role := range roles {
		if role == scenarios.Leader || role == scenarios.Follower {
			roles[i] = scenarios.Any
		}
	}
	return roles
}
