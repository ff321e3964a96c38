package lists

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/compare"
	"muster/checker/internal/reach"
)

// healthDifferences returns the periods in which nodes of a stable majority listed a persistent instance with the same
// values, but not with the same health. The true health need not be known for that.
//
// Nodes need not learn a change of health through their log. So it leaves out the time that health checks may take
// after a write of the instance, and after its server has stopped or started.
func healthDifferences(in history.Input) (all []compare.Difference) {
	persistent, g := in.Record(false), reach.Of(in)
	// A list that does not count interrupts what its node was seen to show.
	var observed []*facts.View
	interrupted := map[facts.Place]bool{}
	for _, v := range persistent.Observed() {
		at := facts.Place{Service: v.Service, Node: v.Node}
		if interrupted[at] {
			v = new(*v)
			v.Resumes = true
		}
		interrupted[at] = !g.IsFromMajority(*v) || !g.IsFromStableGroup(*v)
		if !interrupted[at] {
			observed = append(observed, v)
		}
	}
	for _, d := range compare.Differences(facts.ObservationsOf(observed), nil, in.Bounds.Sync, history.Look) {
		if !d.InHealth || d.Span.Length() <= in.Bounds.Sync {
			continue
		}
		for _, d.Span = range d.Span.Without(healthChanges(in, d)) {
			all = append(all, d)
		}
	}
	return all
}

// healthChanges returns the periods in which the listed health of a difference's instance may be changing.
func healthChanges(in history.Input, d compare.Difference) (changes []facts.Span) {
	load, _ := in.Load()
	checks := max(in.Bounds.ProbedUp, in.Bounds.ToNoticeOutage(load.Variety.Probe))
	protected := d.Protected && in.Traits().AlwaysProtects // it then depends on the whole service
	add := func(id facts.InstanceID, from, to time.Duration) {
		neighbour := protected && id.Service == d.ID.Service
		if id == d.ID || neighbour {
			changes = append(changes, facts.Span{From: from, To: reach.Of(in).Latest(to, checks)})
		}
	}
	for _, a := range in.Record(false).Actions {
		add(a.ID, a.Invoked, a.Returned)
	}
	for _, s := range history.ServersOf(in) {
		for _, state := range slices.Concat(s.Up, s.Down) {
			add(s.ID, state.From, state.From)
		}
	}
	return facts.Joined(changes)
}
