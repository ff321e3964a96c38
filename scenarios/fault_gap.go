package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/model/run"
)

// A fault with a Gap hits its targets one at a time. Reading replaces it by a fault for each:
//
//	{at: 30s, for: 5s, gap: 20s, kind: kill, on: [n2, n1]}    {at: 30s, for: 5s, kind: kill, on: [n2]}
//	                                                          {at: 55s, for: 5s, kind: kill, on: [n1]}
//
// Roles such as leader are resolved together when the first turn comes. The turns would otherwise follow the elections
// that they cause, and hit one node twice.

// Turn is the place of a step in a rolling fault. It decides the target; the step's own role only stands for it.
type Turn struct {
	// Fault is the position of the rolling fault in its file's plan, and Number that of this turn. Both count from 1.
	Fault  int `json:"fault"`
	Number int `json:"number"`
	// Of are the roles of the rolling fault.
	Of []Role `json:"of"`
}

// takesGap reports whether faults of a kind can hit one machine after the other.
func takesGap(kind run.Fault) bool {
	namesMachines := kind.Names == "" || kind.Names == run.NamesMachines
	return kind.Lasts() && kind.Kind.Remedy() != "" && namesMachines
}

// dependsOnRun reports whether a role names nodes that only the run knows.
func (r Role) dependsOnRun() bool {
	isOfClient := strings.HasPrefix(string(r), nodeOfPrefix) || r.IsResponsible()
	return isOfClient || slices.Contains([]Role{Leader, Follower, Followers, Any}, r)
}

// singleRoles returns the roles of a fault with a Gap, with zones and groups of clients replaced by their machines.
// Only Follower and Any may occur twice.
func (s Scenario) singleRoles(f Fault) (roles []Role) {
	if f.Kind.Fault().Split != run.SplitZone { // that fault takes a zone as a whole
		f.On = s.Cluster.nodeRoles(f.On)
	}
	a := s.Applications
	a.Service = cmp.Or(a.Service, standInService)
	a = a.WithDefaults()
	for _, role := range f.On {
		switch role {
		case Follower, Any:
			roles = append(roles, role)
		case Providers:
			roles = appendNew(roles, numbered(Provider, a.Providers)...)
		case Consumers:
			roles = appendNew(roles, numbered(Consumer, max(a.Consumers, 1))...)
		case Clients:
			s.Cluster.Nodes = s.nodesOfTurns()
			for _, m := range s.Cluster.Workloads(s.Load, s.Plan.Kinds()) {
				roles = appendNew(roles, Role(m.Name))
			}
		default:
			roles = appendNew(roles, role)
		}
	}
	return roles
}

// numbered returns the roles with the numbers from 1 to count.
func numbered(role func(int) Role, count int) (roles []Role) {
	for number := 1; number <= count; number++ {
		roles = append(roles, role(number))
	}
	return roles
}

func (s Scenario) nodesOfTurns() int { return cmp.Or(s.Cluster.Nodes, s.defaultNodes()) }

// turnsOf returns a role for each turn that a fault with a Gap may have, in order. Only the first few are certain: two
// roles may turn out to be one node.
func (s Scenario) turnsOf(f Fault) (targets []Role, certain int) {
	roles, nodes := s.singleRoles(f), s.nodesOfTurns()
	count := func(matches func(Role) bool) int {
		return len(slices.DeleteFunc(slices.Clone(roles), func(role Role) bool { return !matches(role) }))
	}
	is := func(some ...Role) func(Role) bool {
		return func(role Role) bool { return slices.Contains(some, role) }
	}
	if count(Role.dependsOnRun) == 0 {
		for _, role := range roles {
			if role != All && role != Others {
				targets = append(targets, role)
				continue
			}
			rest := slices.DeleteFunc(numbered(Node, nodes), is(s.Cluster.nodeRoles(roles)...))
			targets = appendNew(targets, rest...)
		}
		return targets, len(targets)
	}
	var (
		named     = count(Role.isFixed)
		drawn     = count(is(Follower, Any))
		looked    = count(Role.dependsOnRun) - drawn - count(is(Followers))
		noNodes   = count(func(role Role) bool { return role.IsClient() || role.IsZone() })
		hitsAll   = count(is(All, Others)) > 0
		followers = count(is(Followers)) > 0
		least     = min(max(named, min(looked, 1))+drawn, nodes)
		most      = min(named+looked+drawn, nodes)
	)
	switch hitsLeader := count(is(Leader)) > 0; {
	case hitsAll, followers && hitsLeader:
		least, most = nodes, nodes
	case followers:
		least, most = nodes-1, min(nodes-1+named+looked+count(is(Any)), nodes)
	case !hitsLeader && count(is(Follower)) > 0:
		least = min(least, nodes-1)
	}
	spare := most + noNodes - len(roles) // the turns that the groups stand for, beyond one each
	for _, role := range roles {
		single, isGroup := map[Role]Role{Followers: Follower, Others: Any, All: Any}[role]
		if !isGroup {
			targets = append(targets, role)
			continue
		}
		targets = append(targets, slices.Repeat(Side(single), 1+max(spare, 0))...)
		spare = 0
	}
	return targets[:min(len(targets), most+noNodes)], least + noNodes
}

// validateTurn checks Fault.Turn, which a file may have copied.
func (f Fault) validateTurn(nodes int) error {
	switch turn := f.Turn; {
	case turn == nil:
		return nil
	case !takesGap(f.Kind.Fault()) || turn.Number < 1 || len(turn.Of) == 0:
		return fmt.Errorf("%s: turn is not as muster writes it; remove it, and give the fault a gap", f.Kind)
	}
	for _, role := range f.Turn.Of {
		if err := f.validateRole(role, nodes); err != nil {
			return err
		}
	}
	return nil
}

// inTurns returns the plan with a step for each target of a fault with a Gap.
func (s Scenario) inTurns() (plan Plan) {
	for i, step := range s.Plan {
		f := step.Fault
		if f.Gap == 0 {
			plan = append(plan, step)
			continue
		}
		step.Fault.Gap = 0
		roles := s.singleRoles(f)
		targets, certain := s.turnsOf(f)
		for turn, target := range targets {
			step.Fault.On = Side(target)
			step.Fault.Optional = f.Optional || turn >= certain
			if slices.ContainsFunc(roles, Role.dependsOnRun) {
				step.Fault.Turn = &Turn{Fault: i + 1, Number: turn + 1, Of: roles}
			}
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
		targets, _ := s.turnsOf(f)
		nodes := s.nodesOfTurns()
		followers := len(slices.DeleteFunc(slices.Clone(f.On), func(role Role) bool { return role != Follower }))
		switch length := float64(len(targets)) * float64(f.For+f.Gap); {
		case !takesGap(f.Kind.Fault()):
			complain("%s takes no gap; a rolling restart is {kind: terminate, on: [all], for: 5s, gap: 20s}", f.Kind)
		case f.Gap <= 0:
			complain("gap must be above 0, got %v", f.Gap)
		case f.For <= 0:
			complain("gap needs for, which says how long the fault lasts at each target")
		case step.Within > 0 || f.ID != "":
			complain("a fault with gap cannot have within or id; write a step for each target")
		case followers >= nodes && nodes > 0:
			complain("%d nodes have only %d followers; write %s for all of them", nodes, nodes-1, Followers)
		case given("lasts") && float64(step.At-f.Gap)+length >= float64(s.Lasts):
			complain("the turns outlast the run, which lasts %v; omit lasts", s.Lasts)
		case length >= longestRun:
			complain("the turns outlast the longest run, which is %s", inDays(time.Duration(longestRun)))
		}
	}
	return wrong
}
