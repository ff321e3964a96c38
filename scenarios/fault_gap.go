package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/model/run"
)

// A fault with a Gap hits its targets one at a time. Reading replaces it by a fault for each:
//
//	{at: 30s, for: 5s, gap: 20s, kind: kill, on: [n2, n1]}    {at: 30s, for: 5s, kind: kill, on: [n2]}
//	                                                          {at: 55s, for: 5s, kind: kill, on: [n1]}

// takesGap reports whether faults of a kind can hit one machine after the other.
func takesGap(kind run.Fault) bool {
	namesMachines := kind.Names == "" || kind.Names == run.NamesMachines
	return kind.Lasts() && kind.Kind.Remedy() != "" && namesMachines
}

// turnsOf returns the targets of a fault with a Gap, in order.
func (s Scenario) turnsOf(f Fault) (targets []Role) {
	roles := f.On
	if f.Kind.Fault().Split != run.SplitZone { // that fault takes a zone as a whole
		roles = s.Cluster.nodeRoles(f.On)
	}
	for _, role := range roles {
		if role != All {
			targets = append(targets, role)
			continue
		}
		for number := range cmp.Or(s.Cluster.Nodes, s.defaultNodes()) {
			targets = append(targets, Node(number+1))
		}
	}
	return targets
}

// inTurns returns the plan with a step for each target of a fault with a Gap.
func (s Scenario) inTurns() (plan Plan) {
	for _, step := range s.Plan {
		f := step.Fault
		if f.Gap == 0 {
			plan = append(plan, step)
			continue
		}
		step.Fault.Gap = 0
		for _, target := range s.turnsOf(f) {
			step.Fault.On = Side(target)
			plan = append(plan, step)
			step.At += f.For + f.Gap
		}
	}
	if len(plan) > len(s.Plan) { // later steps may come between the turns
		slices.SortStableFunc(plan, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	}
	return plan
}

// gapProblems returns what is wrong with the Fault.Gap of a written plan.
func (s Scenario) gapProblems(given func(field string) bool) (wrong []problem) {
	for i, step := range s.Plan {
		f := step.Fault
		if !given(fmt.Sprintf("plan[%d].fault.gap", i)) || !f.Kind.Known() {
			continue
		}
		complain := func(format string, arguments ...any) {
			err := fmt.Errorf("step %d: %w", i+1, fmt.Errorf(format, arguments...))
			wrong = append(wrong, problem{fmt.Sprintf("plan[%d].fault.gap", i), err})
		}
		groups := []Role{Followers, Others, Victims, Clients, Providers, Consumers}
		group := slices.IndexFunc(f.On, func(role Role) bool { return slices.Contains(groups, role) })
		switch length := float64(len(s.turnsOf(f))) * float64(f.For+f.Gap); {
		case !takesGap(f.Kind.Fault()):
			complain("%s takes no gap; a rolling restart is {kind: terminate, on: [all], for: 5s, gap: 20s}", f.Kind)
		case f.Gap <= 0:
			complain("gap must be above 0, got %v", f.Gap)
		case f.For <= 0:
			complain("gap needs for, which says how long the fault lasts at each target")
		case step.Within > 0 || f.ID != "":
			complain("a fault with gap cannot have within or id; write a step for each target")
		case group >= 0:
			complain("the role %s has no order; name each machine, as in on: [n2, n3, n1]", f.On[group])
		case given("lasts") && float64(step.At-f.Gap)+length >= float64(s.Lasts):
			complain("the turns outlast the run, which lasts %v; omit lasts", s.Lasts)
		case length >= longestRun:
			complain("the turns outlast the longest run, which is %s", inDays(time.Duration(longestRun)))
		}
	}
	return wrong
}
