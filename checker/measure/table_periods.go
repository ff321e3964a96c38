package measure

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model/run"
	"muster/model/words"
)

// This file divides a run into periods, and the nodes of a period into sides.
//
//	partition    |==========|             |=====|
//	clock             |=========================================
//	periods      [          ][   after   ][     ][    after    ]

// step is a fault or a routine operation that had an effect.
type step struct {
	run.Injection
	during facts.Span
	// isInstant is set if it took no time, such as a reset, or a kill with an immediate restart.
	isInstant bool
}

// stops reports whether a step keeps its machines from running for some time.
func (s step) stops() bool { return s.Kind.Stops() && !s.isInstant }

// divides reports whether a step stops machines or cuts links for some time.
func (s step) divides() bool {
	cuts := s.Kind.Cuts() && !s.isInstant
	return cuts || s.stops()
}

// resembles reports whether two steps divide the nodes in the same way.
func (s step) resembles(other step) bool {
	sameManner := s.Kind == other.Kind && s.isInstant == other.isInstant && s.Partial() == other.Partial()
	return sameManner && slices.Equal(s.Machines, other.Machines) &&
		slices.EqualFunc(s.Sides, other.Sides, slices.Equal) && maps.EqualFunc(s.Links, other.Links, slices.Equal)
}

// stepsOf returns the steps in order. An instant one counts until the next, but at most for Bounds.Converge. The caller
// must not change the result.
func stepsOf(in history.Input) []step {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) (all []step) {
		byTime, _ := facts.Grouped(in.Plan.Injections, func(s run.Injection) time.Duration { return s.At }, cmp.Compare)
		for _, s := range in.Plan.Injections {
			beginsOperation := s.Kind.IsOperation() && !s.Ends()
			acts := s.Harms() || beginsOperation
			if acts && s.HadEffect && s.Skipped == "" && s.At < in.End() {
				during := facts.Span{From: s.At, To: min(endOfStep(s, byTime[s.Until]), in.End())}
				all = append(all, step{Injection: s, during: during, isInstant: during.Length() <= 0})
			}
		}
		slices.SortStableFunc(all, func(a, b step) int { return cmp.Compare(a.At, b.At) })
		for i, s := range all {
			if !s.isInstant {
				continue
			}
			all[i].during.To = min(s.At+in.Bounds.Converge, in.End())
			if next := slices.IndexFunc(all[i:], func(later step) bool { return later.At > s.At }); next >= 0 {
				all[i].during.To = min(all[i].during.To, all[i+next].At)
			}
		}
		return all
	})
}

// endOfStep returns when a step's remedy began, given the steps at its end. A live restart is recorded only once the
// node serves again.
func endOfStep(s run.Injection, atItsEnd []run.Injection) time.Duration {
	for _, remedy := range atItsEnd {
		if remedy.Ends() && !remedy.Kind.IsOperation() && remedy.Began > s.At {
			return remedy.Began
		}
	}
	return facts.InForce(s).To
}

// periodsOf returns the periods in order. Each begins with a step or with new sides, and lasts until the steps that
// began in it are over, or until the sides change.
func periodsOf(steps []step) (all []facts.Span) {
	var changes []time.Duration
	var spans, divided []facts.Span
	for _, s := range steps {
		spans = append(spans, s.during)
		if s.divides() {
			changes = append(changes, s.during.From, s.during.To)
			divided = append(divided, s.during)
		}
	}
	slices.Sort(changes)
	for _, period := range facts.Joined(divided) {
		first, _ := slices.BinarySearch(changes, period.From)
		for _, change := range changes[first:] {
			if change >= period.To {
				break
			}
			spans = append(spans, facts.Span{From: change, To: period.To})
		}
	}
	slices.SortStableFunc(spans, func(a, b facts.Span) int { return cmp.Compare(a.From, b.From) })
	for _, period := range spans {
		next, _ := slices.BinarySearch(changes, period.From+1)
		if next < len(changes) {
			period.To = min(period.To, changes[next])
		}
		if last := len(all) - 1; last >= 0 && period.From < all[last].To {
			all[last].To = max(all[last].To, period.To)
		} else {
			all = append(all, period)
		}
	}
	return all
}

// maxSides is how many sides fit a terminal.
const maxSides = 3

// sidesDuring groups the nodes that the steps of a period treat in the same way, the least affected first.
func sidesDuring(in history.Input, steps []step, period facts.Span) (sides []account.Column) {
	dividesNodes := func(s step) bool { return s.divides() && facts.HitsNode(in.Run, s.Injection) }
	if slices.ContainsFunc(steps, dividesNodes) {
		steps = slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return !s.divides() })
	}
	members := membersDuring(in, period)
	with, places := facts.Grouped(members, func(node string) string { return placeOf(steps, node) }, strings.Compare)
	for _, place := range places {
		nodes := with[place]
		role := roleOf(in, steps, nodes, period)
		if len(places) == 1 && stateOf(steps, nodes[0]) == "" {
			role = account.AllNodes
		}
		sides = append(sides, account.Column{Nodes: nodes, Role: role})
	}
	slices.SortStableFunc(sides, func(a, b account.Column) int {
		return cmp.Or(slices.Index(account.Roles, a.Role)-slices.Index(account.Roles, b.Role),
			slices.Index(members, a.Nodes[0])-slices.Index(members, b.Nodes[0]))
	})
	return fewerSides(sides)
}

// membersDuring returns the nodes that were members at some time in a period.
func membersDuring(in history.Input, period facts.Span) []string {
	g := reach.Of(in)
	var members reach.NodeSet
	for _, e := range g.During(facts.Span{From: period.From, To: period.To - 1}) {
		members = members.Union(e.Members)
	}
	return g.NamesOf(members)
}

// placeOf returns a key that two nodes share if some steps treat them in the same way.
func placeOf(steps []step, node string) (place string) {
	if state := stateOf(steps, node); state != "" {
		return string(state)
	}
	for _, s := range steps {
		place += fmt.Sprintln(slices.Contains(s.Machines, node), len(s.Links[node]))
		if s.Kind.Cuts() {
			side := slices.IndexFunc(s.Sides, func(side []string) bool { return slices.Contains(side, node) })
			place += fmt.Sprintln(side, s.Links[node])
		}
	}
	return place
}

// stateOf returns account.Down or account.Paused if one of some steps stops a node, and otherwise "".
func stateOf(steps []step, node string) (state account.Role) {
	for _, s := range steps {
		switch {
		case !s.stops() || !slices.Contains(s.Machines, node):
		case !s.Kind.Has(run.Pauses):
			return account.Down
		default:
			state = account.Paused
		}
	}
	return state
}

// roleOf returns the role of the nodes of one side.
func roleOf(in history.Input, steps []step, nodes []string, period facts.Span) account.Role {
	if state := stateOf(steps, nodes[0]); state != "" {
		return state
	}
	g := reach.Of(in)
	e := &g.Epochs[g.At(period.From+period.Length()/2)]
	reached := e.PossiblePeers[g.Numbers[nodes[0]]]
	isMember := e.Members.Has(g.Numbers[nodes[0]])
	cutsAllPorts := !slices.ContainsFunc(steps, step.Partial)
	isApart := isMember && cutsAllPorts && slices.Equal(g.NamesOf(reached), nodes)
	sameMembers := e.Members == g.Epochs[g.At(period.From)].Members // a new member may not have its vote yet
	switch {
	case sameMembers && slices.Equal(g.NamesOf(e.Quorum), nodes):
		return account.Majority
	case isApart && len(nodes) == 1 && e.RunningNodes.Size() > 1:
		return account.CutOff
	case isApart && 2*len(nodes) <= e.Members.Size():
		return account.Minority
	case slices.ContainsFunc(steps, func(s step) bool { return slices.Contains(s.Machines, nodes[0]) }):
		return account.Targeted
	}
	return account.Untargeted
}

// fewerSides merges sorted sides until at most maxSides are left: first those with one role, and then the first few.
func fewerSides(sides []account.Column) (merged []account.Column) {
	if len(sides) <= maxSides {
		return sides
	}
	for _, side := range sides {
		if last := len(merged) - 1; last >= 0 && merged[last].Role == side.Role {
			merged[last].Nodes = words.SortedNames(slices.Concat(merged[last].Nodes, side.Nodes))
		} else {
			merged = append(merged, side)
		}
	}
	for len(merged) > maxSides {
		merged[1] = account.Column{Nodes: words.SortedNames(slices.Concat(merged[0].Nodes, merged[1].Nodes))}
		merged = merged[1:]
	}
	return merged
}
