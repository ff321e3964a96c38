package checker

import (
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/model"
)

// needsLeader reports whether an operation is a persistent write or a linearizable read.
func needsLeader(o *model.Operation) bool {
	writes := o.Invoked.Call == model.Register || o.Invoked.Call == model.Deregister
	commits := writes && !o.Invoked.Ephemeral
	return commits || o.Invoked.Read == model.ReadLinearizable
}

// impatient reports whether an operation failed because its timeout is too short for the delays and losses in force.
func (g *groups) impatient(o *model.Operation, took span) bool {
	timeout := g.load.Timeout
	if o.Invoked.Call == model.Observe || o.Invoked.Client == "auditor-"+nodeOf(o) {
		timeout = min(timeout, g.load.ObserveInterval)
	}
	return g.outOfTime(o, took, timeout)
}

// outOfTime reports whether an operation ran into a timeout that is too short for the delays and losses in force.
func (g *groups) outOfTime(o *model.Operation, took span, timeout time.Duration) bool {
	trips := time.Duration(facts.WriteTrips)
	if o.Invoked.Instance == nil && o.Invoked.Read != model.ReadLinearizable {
		trips = facts.ReadTrips
	}
	return o.Completed.Phase != model.OK && o.Completed.Status == 0 && 0 < timeout && timeout <= g.needs(took, trips) &&
		took.To >= g.soonest(took.From, timeout)
}

// scriptOutOfTime reports whether an operation ran into the timeout of its script, which is too short for the links.
func (g *groups) scriptOutOfTime(o *model.Operation) bool {
	took := span{From: o.Invoked.T, To: o.Completed.T}
	return o.Completed.Phase != model.OK && slices.ContainsFunc(g.load.Scripted, func(s model.Scripted) bool {
		return s.Name == o.Invoked.Client && g.outOfTime(o, took, s.Timeout(g.load))
	})
}
