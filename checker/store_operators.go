package checker

import (
	"slices"
	"time"

	"muster/model"
)

// operatorCalls returns the calls of some kinds that may have had an effect.
func operatorCalls(in runInput, calls ...model.Call) []model.Operation {
	var own model.History
	for i := range in.History.Records {
		if r := &in.History.Records[i]; slices.Contains(calls, r.Call) {
			own.Records = append(own.Records, *r)
		}
	}
	return slices.DeleteFunc(own.Operations(), func(o model.Operation) bool { return o.Completed.Phase == model.Fail })
}

// removals returns the changes that a store's operator makes. A node that may have been removed counts as stopped,
// whatever the plan does to it later. It still counts as a voter, since the call may have had no effect.
func (c *cluster) removals(in runInput) (changes []change) {
	for _, o := range operatorCalls(in, model.RemoveMember) {
		changes = append(changes, change{o.Invoked.T, func() {
			m := &c.states[c.number(o.Invoked.Node)]
			m.stopped, m.removed = true, true
		}})
	}
	return changes
}

// handovers returns the periods in which an operator's call may have brought a new leader. Each includes the time
// for an election.
func handovers(in runInput, election time.Duration) (periods []span) {
	for _, o := range operatorCalls(in, model.TransferLeader, model.RemoveMember) {
		periods = append(periods, span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T) + election})
	}
	return joined(periods)
}

// absences returns the periods in which a node is stopped, paused or removed. An unknown name has none.
func (g *groups) absences(name string) []span {
	node, known := g.numbers[name]
	return g.periods(func(e *epoch) bool { return known && !e.running.has(node) })
}
