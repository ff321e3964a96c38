package reduce

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker/history"
	"muster/internal/search/cases"
	"muster/model"
	"muster/model/minimize"
	"muster/scenarios"
)

// ScenarioKey is Shrinker.Key for scenarios.
func ScenarioKey(c cases.Case[cases.Setup]) string {
	s := cases.Scenario(c)
	text, err := s.JSON()
	if err != nil || s.Validate() != nil {
		return ""
	}
	return string(text)
}

// Scenario calls s.Reduce with the steps for a scenario, which must be Settled.
func Scenario[R any](ctx context.Context, s *Shrinker[cases.Setup, R]) error {
	step := func(simplify func(scenarios.Scenario) []scenarios.Scenario) func() {
		return func() {
			s.Repeat(func(best cases.Case[cases.Setup]) (simpler []cases.Case[cases.Setup]) {
				for _, scenario := range simplify(cases.Scenario(best)) {
					simpler = append(simpler, cases.Of(scenario, best.Seed))
				}
				return simpler
			})
		}
	}
	roundTimes := func() { s.Repeat(rounded) }
	removePauses := func() {
		removeFromLoad(s, func(l *model.Load) *[]model.Silence { return &l.Silences })
		removeFromLoad(s, func(l *model.Load) *[]model.Outage { return &l.Outages })
		removeFromLoad(s, func(l *model.Load) *[]model.Scripted { return &l.Scripted })
		for i, script := range s.Best.Case.Load.Load.Scripted {
			if script.Sends() { // other actions depend on each other
				removeFromLoad(s, func(l *model.Load) *[]model.Action {
					l.Scripted = slices.Clone(l.Scripted)
					return &l.Scripted[i].Actions
				})
			}
		}
	}
	// Most of a long run is faults that do not matter, and the waits between them.
	shortenLongRun := func() {
		const long = 4 * time.Minute
		if s.Best.Case.End() > long {
			s.EndSooner(10 * time.Second)
			s.RemoveFaults()
			removePauses()
			s.ShortenWaits()
		}
	}
	// Under a lighter load the failure may show later, so the run keeps as much time again. An objective needs the
	// tail, because it is missed by how long a harm lasts.
	cutTail := func() {
		if !cases.Scenario(s.Best.Case).HasObjectives() {
			s.EndSooner(max(s.Best.At, 10*time.Second).Truncate(time.Second))
		}
	}
	// Fewer nodes and clients make all later runs cheaper. They precede the exact end, because the failure may then
	// show later. They follow the faults, and the rate of operations is lowered late, because under a high load a
	// failure survives other changes.
	return s.Reduce(ctx, nil, []func(){
		shortenLongRun, cutTail, func() { removeParts(s) }, s.RemoveFaults, removePauses, step(withFewerNodes),
		step(withFewerClients), func() { s.EndSooner(time.Second) }, func() { restoreDefaults(s) },
		roundTimes, step(withUsualSnapshots), step(withFewerDefects), s.RemoveTargets,
		s.ShortenWaits, step(withOneClientForLonger), step(withFewerOperations), s.WeakenFaults, step(withPlainRoles),
		step(withoutDetails),
	})
}

// removeFromLoad removes items from one list of the load.
func removeFromLoad[R, T any](s *Shrinker[cases.Setup, R], list func(*model.Load) *[]T) {
	base := s.Best.Case
	Remove(s, *list(&base.Load.Load), minimize.Without, func(fewer []T) cases.Case[cases.Setup] {
		c := base
		*list(&c.Load.Load) = fewer
		return c
	})
}

// rounded rounds all times to seconds, or to tenths of a second.
func rounded(c cases.Case[cases.Setup]) (simpler []cases.Case[cases.Setup]) {
	for _, grain := range []time.Duration{time.Second, 100 * time.Millisecond} {
		simpler = append(simpler, c.Moved(func(t time.Duration) time.Duration { return t.Round(grain) }))
	}
	return simpler
}

// withFewerNodes makes the cluster smaller. Faults on removed nodes move to the last remaining one.
func withFewerNodes(s scenarios.Scenario) []scenarios.Scenario {
	var simpler []scenarios.Scenario
	for _, spares := range below(s.Cluster.Spares, 0, 1) {
		fewer := s
		fewer.Cluster.Spares = spares
		simpler = append(simpler, withoutLostSettings(fewer))
	}
	for _, nodes := range below(s.Cluster.Nodes, 1, 1) {
		fewer := withRoles(s, func(role scenarios.Role) scenarios.Role {
			for gone := nodes + 1; gone <= s.Cluster.Nodes; gone++ {
				if role == scenarios.Node(gone) {
					return scenarios.Node(nodes)
				}
			}
			return role
		})
		fewer.Cluster.Nodes, fewer.Load.Scripted = nodes, slices.Clone(s.Load.Scripted)
		for i := range fewer.Load.Scripted {
			script := &fewer.Load.Scripted[i]
			script.Node, script.Owner = min(script.Node, nodes), min(script.Owner, nodes)
		}
		simpler = append(simpler, withoutLostSettings(fewer))
	}
	return simpler
}

// withRoles returns the scenario with the roles of all faults replaced.
func withRoles(s scenarios.Scenario, other func(scenarios.Role) scenarios.Role) scenarios.Scenario {
	s.Plan = slices.Clone(s.Plan)
	for i := range s.Plan {
		s.Plan[i].Fault = mapRoles(s.Plan[i].Fault, other)
	}
	return s
}

// mapRoles returns a copy of a fault with each role replaced, in the order in which the fault names them.
func mapRoles(fault scenarios.Fault, other func(scenarios.Role) scenarios.Role) scenarios.Fault {
	replace := func(roles []scenarios.Role) (replaced []scenarios.Role) {
		for _, role := range roles {
			// A list may name a node only once, but it may draw several followers.
			now := other(role)
			isNode := strings.HasPrefix(string(now), "node:")
			if !isNode || !slices.Contains(replaced, now) {
				replaced = append(replaced, now)
			}
		}
		return replaced
	}
	fault.On, fault.Sides = replace(fault.On), slices.Clone(fault.Sides)
	for i, side := range fault.Sides {
		fault.Sides[i] = replace(side)
	}
	return fault
}

// withPlainRoles replaces a node's name by leader or follower, which explains better why the fault matters.
func withPlainRoles(s scenarios.Scenario) []scenarios.Scenario {
	var simpler []scenarios.Scenario
	for number := 1; number <= s.Cluster.Nodes; number++ {
		for _, plain := range []scenarios.Role{scenarios.Leader, scenarios.Follower} {
			simpler = append(simpler, withRoles(s, func(role scenarios.Role) scenarios.Role {
				if role == scenarios.Node(number) {
					return plain
				}
				return role
			}))
		}
	}
	return simpler
}

// withFewerDefects leaves out defects.
func withFewerDefects(s scenarios.Scenario) []scenarios.Scenario {
	var simpler []scenarios.Scenario
	for _, name := range slices.Sorted(maps.Keys(s.Cluster.Failpoints)) {
		fewer := s
		fewer.Cluster.Failpoints = maps.Clone(s.Cluster.Failpoints)
		delete(fewer.Cluster.Failpoints, name)
		if len(fewer.Cluster.Failpoints) > 0 {
			simpler = append(simpler, fewer)
		}
	}
	return simpler
}

// withoutDetails leaves out what only makes the scenario longer to read.
func withoutDetails(s scenarios.Scenario) []scenarios.Scenario {
	noBounds, noAccounts, noDisk, wholeWrites := s, s, s, s
	noAccounts.Cluster.Accounts, noDisk.Cluster.Disk, wholeWrites.Cluster.Resegment = nil, "", false
	evenLinks := s
	evenLinks.Cluster.UnevenLinks = 0
	if len(s.Cluster.Settings) == 0 && !keepsSettings(s) { // otherwise the bounds may follow from them
		noBounds.Bounds = history.Bounds{}
	}
	return []scenarios.Scenario{
		noBounds, noAccounts, noDisk, wholeWrites, evenLinks,
		withLoad(s, func(l *model.Load) { l.Stop = 0 }),
		withLoad(s, func(l *model.Load) { l.ReadModes = nil }),
		withLoad(s, func(l *model.Load) { l.ReadShare = 0 }),
		withLoad(s, func(l *model.Load) { l.WatchFor = 0 }),
		withLoad(s, func(l *model.Load) { l.WatchWait = 0 }),
		withLoad(s, func(l *model.Load) { l.Lockstep = 0 }),
	}
}
