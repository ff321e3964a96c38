package shrink

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"muster/checker"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// withFewerFaults removes faults, and the steps that would undo them.
func withFewerFaults(s scenarios.Scenario, _ time.Duration) []scenarios.Scenario {
	var simpler []scenarios.Scenario
	for _, without := range stretches(len(s.Plan)) {
		fewer := s
		fewer.Plan = needed(slices.Delete(slices.Clone(s.Plan), without[0], without[1]))
		simpler = append(simpler, fewer)
	}
	return simpler
}

// withFewerVictims spares one machine of a fault that names several, also in the step that undoes it.
func withFewerVictims(s scenarios.Scenario, _ time.Duration) []scenarios.Scenario {
	var simpler []scenarios.Scenario
	for i, step := range s.Plan {
		victims := step.Fault.On
		if len(victims) < 2 || step.Fault.Kind.Ends() {
			continue
		}
		remedy := slices.IndexFunc(s.Plan[i:], func(later scenarios.Step) bool {
			return slices.Contains(later.Fault.Kind.Undoes(), step.Fault.Kind) && slices.Equal(later.Fault.On, victims)
		})
		for spared := range victims {
			fewer := s
			fewer.Plan = slices.Clone(s.Plan)
			fewer.Plan[i].Fault.On = slices.Delete(slices.Clone(victims), spared, spared+1)
			if remedy > 0 {
				fewer.Plan[i+remedy].Fault.On = fewer.Plan[i].Fault.On
			}
			simpler = append(simpler, fewer)
		}
	}
	return simpler
}

// needed returns a plan without the steps that undo nothing.
func needed(plan scenarios.Plan) scenarios.Plan {
	var inForce []run.Kind
	return slices.DeleteFunc(plan, func(step scenarios.Step) bool {
		kind := step.Fault.Kind
		if kind.Lasts() {
			inForce = append(inForce, kind)
		}
		return kind.Ends() && !slices.ContainsFunc(inForce, func(k run.Kind) bool {
			return slices.Contains(kind.Undoes(), k)
		})
	})
}

// withFewerNodes makes the cluster smaller. Faults on removed nodes move to the last remaining one.
func withFewerNodes(s scenarios.Scenario, _ time.Duration) []scenarios.Scenario {
	var simpler []scenarios.Scenario
	for _, spares := range below(s.Cluster.Spares, 0, 1) {
		fewer := s
		fewer.Cluster.Spares = spares
		simpler = append(simpler, fewer)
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
		fewer.Cluster.Nodes = nodes
		simpler = append(simpler, fewer)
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
			replaced = append(replaced, other(role))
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
func withPlainRoles(s scenarios.Scenario, _ time.Duration) []scenarios.Scenario {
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

// withCalmerFaults makes each fault milder: shorter delays, fewer packets lost, clocks that are less wrong.
func withCalmerFaults(s scenarios.Scenario, _ time.Duration) []scenarios.Scenario {
	var simpler []scenarios.Scenario
	for i := range s.Plan {
		for _, milder := range calmer(s.Plan[i].Fault.Measures) {
			calm := s
			calm.Plan = slices.Clone(s.Plan)
			calm.Plan[i].Fault.Measures = milder
			simpler = append(simpler, calm)
		}
	}
	return simpler
}

// calmer returns variants of a fault's parameters, each milder in one respect.
func calmer(m scenarios.Parameters) []scenarios.Parameters {
	var all []scenarios.Parameters
	add := func(change func(*scenarios.Parameters)) {
		milder := m
		if change(&milder); milder != m {
			all = append(all, milder)
		}
	}
	add(func(m *scenarios.Parameters) { m.Rejects = false })
	add(func(m *scenarios.Parameters) { m.Period = 0 }) // valid only for a cut; a clock-strobe needs a period
	for _, delay := range below(m.Delay, 10*time.Millisecond, 10*time.Millisecond) {
		add(func(m *scenarios.Parameters) { m.Delay = delay })
	}
	for _, offset := range below(m.Offset.Abs(), time.Second, time.Second) {
		add(func(m *scenarios.Parameters) { m.Offset = m.Offset / m.Offset.Abs() * offset })
	}
	for _, drift := range below(int(math.Abs(m.Drift)), 100, 100) {
		add(func(m *scenarios.Parameters) { m.Drift = math.Copysign(float64(drift), m.Drift) })
	}
	for _, percent := range below(int(m.Share*100), 1, 1) {
		add(func(m *scenarios.Parameters) { m.Share = float64(percent) / 100 })
	}
	for _, bits := range below(m.Bits, 1, 1) {
		add(func(m *scenarios.Parameters) { m.Bits = bits })
	}
	return all
}

// WithoutLastFault returns the scenario without its last fault, silence or outage, and a description of that. The
// description is empty if there is none.
func WithoutLastFault(s scenarios.Scenario) (scenarios.Scenario, string) {
	for i, step := range slices.Backward(s.Plan) {
		if !step.Fault.Kind.Ends() {
			s.Plan = needed(slices.Delete(slices.Clone(s.Plan), i, i+1))
			return s, fmt.Sprintf("%s at %v", step.Fault.Kind, step.At)
		}
	}
	if last := len(s.Load.Silences) - 1; last >= 0 {
		silence := s.Load.Silences[last]
		return withLoad(s, func(l *model.Load) { l.Silences = l.Silences[:last] }),
			fmt.Sprintf("the silence of client %d %s", silence.Client, during(silence.From, silence.For))
	}
	if last := len(s.Load.Outages) - 1; last >= 0 {
		outage := s.Load.Outages[last]
		return withLoad(s, func(l *model.Load) { l.Outages = l.Outages[:last] }),
			fmt.Sprintf("the outage of server %d %s", outage.Server, during(outage.From, outage.For))
	}
	return s, ""
}

// during describes the time of a silence or an outage. One that lasts 0 has no end.
func during(from, lasts time.Duration) string {
	if lasts == 0 {
		return fmt.Sprintf("from %v on", from)
	}
	return fmt.Sprintf("from %v to %v", from, from+lasts)
}

// withFewerDefects leaves out defects.
func withFewerDefects(s scenarios.Scenario, _ time.Duration) []scenarios.Scenario {
	var simpler []scenarios.Scenario
	for _, name := range slices.Sorted(maps.Keys(s.Cluster.Failpoints)) {
		fewer := s
		fewer.Cluster.Failpoints = maps.Clone(s.Cluster.Failpoints)
		if delete(fewer.Cluster.Failpoints, name); len(fewer.Cluster.Failpoints) > 0 {
			simpler = append(simpler, fewer)
		}
	}
	return simpler
}

// withoutSettings leaves out what only makes the scenario longer to read.
func withoutSettings(s scenarios.Scenario, _ time.Duration) []scenarios.Scenario {
	noBounds, noAccounts, noDisk := s, s, s
	noBounds.Bounds, noAccounts.Cluster.Accounts, noDisk.Cluster.Disk = checker.Bounds{}, nil, ""
	return []scenarios.Scenario{
		noBounds, noAccounts, noDisk,
		withLoad(s, func(l *model.Load) { l.Stop = 0 }),
		withLoad(s, func(l *model.Load) { l.ReadModes = nil }),
		withLoad(s, func(l *model.Load) { l.ReadShare = 0 }),
		withLoad(s, func(l *model.Load) { l.WatchFor = 0 }),
		withLoad(s, func(l *model.Load) { l.Lockstep = 0 }),
	}
}
