package reach

import (
	"slices"
	"time"

	"muster/checker/internal/history"
	"muster/internal/base/facts"
	"muster/model"
)

// Impatient reports whether an operation failed because its timeout is too short for the delays and losses in force.
func (g *Groups) Impatient(o *model.Operation, took facts.Span) bool {
	timeout := g.Load.Timeout
	if history.PollsOneNode(o) {
		timeout = min(timeout, g.Load.ObserveInterval)
	}
	return g.outOfTime(o, took, timeout)
}

// outOfTime reports whether an operation ran into a timeout that is too short for the delays and losses in force.
func (g *Groups) outOfTime(o *model.Operation, took facts.Span, timeout time.Duration) bool {
	trips := time.Duration(facts.WriteTrips)
	if o.Invoked.Instance == nil && o.Invoked.Read != model.ReadLinearizable {
		trips = facts.ReadTrips
	}
	return o.Completed.Phase != model.OK && o.Completed.Status == 0 && 0 < timeout && timeout <= g.Needs(took, trips) &&
		took.To >= g.Soonest(took.From, timeout)
}

// ScriptOutOfTime reports whether an operation ran into the timeout of its script, which is too short for the links.
func (g *Groups) ScriptOutOfTime(o *model.Operation) bool {
	took := facts.Span{From: o.Invoked.T, To: o.Completed.T}
	return o.Completed.Phase != model.OK && slices.ContainsFunc(g.Load.Scripted, func(s model.Scripted) bool {
		return s.Name == o.Invoked.Client && g.outOfTime(o, took, s.Timeout(g.Load))
	})
}
