package reach

import (
	"slices"
	"time"

	"muster/checker/internal/history"
	"muster/internal/base/facts"
	"muster/model"
)

// TimeoutTooShort reports whether an operation failed because its timeout is too short for the delays and losses in
// force.
func (g *Groups) TimeoutTooShort(o *model.Operation, took facts.Span) bool {
	timeout := g.Load.Timeout
	if history.PollsOneNode(o) {
		timeout = min(timeout, g.Load.ObserveInterval)
	}
	return g.outOfTime(o, took, timeout) || g.cannotConnect(o, took)
}

// cannotConnect reports whether an operation timed out while its client had too little time to set up a connection.
func (g *Groups) cannotConnect(o *model.Operation, took facts.Span) bool {
	unanswered := o.Completed.Phase == model.Fail && o.Completed.Status == 0
	return unanswered && g.UsesConnection(o.Invoked.Client) && took.To >= g.Soonest(took.From, g.Load.Timeout) &&
		slices.ContainsFunc(g.failedSetUps[o.Invoked.Client], func(t time.Duration) bool {
			return took.From <= t && t <= took.To
		})
}

func (g *Groups) findFailedSetUps(h model.History) {
	g.failedSetUps = map[string][]time.Duration{}
	for i := range h.Records {
		r := &h.Records[i]
		ofSetUp := r.Call == model.ClientUnserved && r.Service == model.Service{} && r.Status == 0
		if ofSetUp && facts.Within(g.slowSetUps, r.T, r.T) {
			g.failedSetUps[r.Client] = append(g.failedSetUps[r.Client], r.T)
		}
	}
}

// outOfTime reports whether an operation ran into a timeout that is too short for the delays and losses in force.
func (g *Groups) outOfTime(o *model.Operation, took facts.Span, timeout time.Duration) bool {
	trips := facts.WriteTrips
	if o.Invoked.Instance == nil && !o.Invoked.Read.NeedsLeader() {
		trips = facts.ReadTrips
	}
	return o.Completed.Phase != model.OK && o.Completed.Status == 0 && 0 < timeout &&
		timeout <= g.ExtraTime(took, trips) &&
		took.To >= g.Soonest(took.From, timeout)
}

// ScriptOutOfTime reports whether an operation ran into the timeout of its script, which is too short for the links.
func (g *Groups) ScriptOutOfTime(o *model.Operation) bool {
	took := facts.Span{From: o.Invoked.T, To: o.Completed.T}
	return o.Completed.Phase != model.OK && slices.ContainsFunc(g.Load.Scripted, func(s model.Scripted) bool {
		return s.Name == o.Invoked.Client && g.outOfTime(o, took, s.Timeout(g.Load))
	})
}
