package measure

import (
	"cmp"
	"fmt"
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

// This file divides a run into periods, chooses the worst, and divides its nodes into sides.
//
//	partition    |==========|             |=====|
//	clock             |=====================|
//	periods      [    ][    ][           ][ ][  ][  the last column  ]

// stops reports whether a step keeps its machines from running for some time.
func stops(s history.Step) bool { return s.Kind.Stops() && !s.IsInstant }

// divides reports whether a step stops machines or cuts links for some time.
func divides(s history.Step) bool { return s.Kind.Cuts() && !s.IsInstant || stops(s) }

// period is a time in which no step begins or ends.
type period struct {
	facts.Span
	// steps are those in force.
	steps []history.Step
}

// periodsOf returns the periods from the first step to the end of a run, or else the whole run.
func periodsOf(in history.Input) (all []period) {
	later, changes := history.Steps(in), []time.Duration{in.End()}
	if len(later) == 0 {
		return []period{{Span: facts.Span{To: in.End()}}}
	}
	for _, s := range later {
		changes = append(changes, s.During.From, s.During.To)
	}
	changes = slices.Compact(slices.Sorted(slices.Values(changes)))
	var inForce []history.Step
	for n, from := range changes[:len(changes)-1] {
		for ; len(later) > 0 && later[0].During.From <= from; later = later[1:] {
			inForce = append(slices.Clip(inForce), later[0])
		}
		inForce = slices.DeleteFunc(slices.Clone(inForce), func(s history.Step) bool { return s.During.To <= from })
		all = append(all, period{facts.Span{From: from, To: changes[n+1]}, inForce})
	}
	return all
}

// worstOf returns the period in which the clients had the longest outage, if any was longer than an ordinary failover.
// Otherwise it returns the one in which the running nodes failed calls or were late for longest, summed over rows and
// nodes, or else the longest.
func worstOf(periods []period, lapses []*account.Lapse) period {
	type track struct {
		account.Row
		place  account.Place
		viewer string
	}
	spans := map[track][]facts.Span{}
	for _, l := range lapses {
		if !l.IsExpiry() && l.Use != account.Others {
			key := track{l.Row, l.Place, l.Viewer}
			spans[key] = append(spans[key], l.Span())
		}
	}
	for key, own := range spans {
		spans[key] = facts.Joined(own)
	}
	var worst period
	var worstOutage, worstSum time.Duration = -1, 0
	for _, p := range periods {
		var outage, sum time.Duration
		for key, own := range spans {
			for _, part := range p.Within(own) {
				if key.place == account.AtClients && part.Length() >= facts.LongOutage {
					outage = max(outage, part.Length())
				} else if key.place != account.AtClients && stateOf(p.steps, key.viewer) == "" {
					sum += part.Length()
				}
			}
		}
		byLength := cmp.Compare(p.Length(), worst.Length())
		if cmp.Or(cmp.Compare(outage, worstOutage), cmp.Compare(sum, worstSum), byLength) > 0 {
			worst, worstOutage, worstSum = p, outage, sum
		}
	}
	return worst
}

// maxSides is how many sides fit a terminal.
const maxSides = 3

// sidesDuring groups the nodes that the steps of a period treat in the same way, the least affected first.
func sidesDuring(in history.Input, steps []history.Step, period facts.Span) (sides []account.Column) {
	dividesNodes := func(s history.Step) bool { return divides(s) && facts.HitsNode(in.Run, s.Injection) }
	if slices.ContainsFunc(steps, dividesNodes) {
		steps = slices.DeleteFunc(slices.Clone(steps), func(s history.Step) bool { return !divides(s) })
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
func placeOf(steps []history.Step, node string) (place string) {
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
func stateOf(steps []history.Step, node string) (state account.Role) {
	for _, s := range steps {
		switch {
		case !stops(s) || !slices.Contains(s.Machines, node):
		case !s.Kind.Has(run.Pauses):
			return account.Down
		default:
			state = account.Paused
		}
	}
	return state
}

// roleOf returns the role of the nodes of one side.
func roleOf(in history.Input, steps []history.Step, nodes []string, period facts.Span) account.Role {
	if state := stateOf(steps, nodes[0]); state != "" {
		return state
	}
	g := reach.Of(in)
	e := &g.Epochs[g.At(period.From+period.Length()/2)]
	reached := e.PossiblePeers[g.Numbers[nodes[0]]]
	isMember := e.Members.Has(g.Numbers[nodes[0]])
	cutsAllPorts := !slices.ContainsFunc(steps, history.Step.Partial)
	isApart := isMember && cutsAllPorts && slices.Equal(g.NamesOf(reached), nodes)
	sameMembers := e.Members == g.Epochs[g.At(period.From)].Members // a new member may not have its vote yet
	switch {
	case sameMembers && slices.Equal(g.NamesOf(e.Quorum), nodes):
		return account.Majority
	case isApart && len(nodes) == 1 && e.RunningNodes.Size() > 1:
		return account.CutOff
	case isApart && 2*len(nodes) <= e.Members.Size():
		return account.Minority
	case slices.ContainsFunc(steps, func(s history.Step) bool { return slices.Contains(s.Machines, nodes[0]) }):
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
