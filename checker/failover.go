package checker

import (
	"fmt"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
	"muster/model/run"
)

// audit is what the checkers of lists have in common: it counts how many checks were owed, and applies the tolerances
// of systems that owe less than the groups say.
type audit struct {
	Coverage
	excused *excuses[view]
}

// newAudit returns an audit that counts checks in a unit, and applies some more tolerances first.
func newAudit(in Input, unit string, more ...excuse[view]) *audit {
	return &audit{Coverage{Unit: unit}, newExcuses(in, "instance", append(more, viewExcuses(in)...)...)}
}

// viewExcuses returns the rules of the tolerances under which a whole list may be out of date.
func viewExcuses(in Input) []excuse[view] {
	g := groupsOf(in)
	return append(append(peerTimeoutsOf(in).ofLists(), g.unseenLoads()...), []excuse[view]{
		{NeedsMajority, "its node does not reach a majority whose disks work", func(v view) bool {
			return !g.from(v, func(e *epoch) nodeSet {
				if e.faulty.intersection(e.quorum).empty() {
					return e.quorum
				}
				return nodeSet{}
			})
		}},
		{SlowFailover, "its node's group has not had time to notice a change", func(v view) bool {
			return !g.stable(v)
		}},
	}...)
}

// wallClock is the rule of WallClock. Any node's clock counts, because any node may be responsible for the instance.
func wallClock(in Input) excuse[view] {
	wrong, when := wrongClocks(in, groupsOf(in), func(kind run.Kind) bool { return kind != run.KindClockDrift })
	return excuse[view]{WallClock, when, func(v view) bool { return len(v.During().Among(wrong)) > 0 }}
}

// wrongClocks returns the periods of the chosen faults of the nodes' clocks, each with the time to recover, and a
// description of those periods.
func wrongClocks(in Input, g *groups, chosen func(run.Kind) bool) (wrong []span, when string) {
	for _, s := range in.Plan.Strikes {
		if s.Skipped == "" && !s.Ends() && s.Kind.Family() == run.ClockFamily && chosen(s.Kind) &&
			facts.HitsNode(in.Run, s) {
			wrong = append(wrong, g.times.periodOf(s))
		}
	}
	return extended(wrong, g.bounds.Converge),
		"a node's wall clock is wrong, or was wrong within the last " + words.Bound(g.bounds.Converge)
}

// excuses reports whether a tolerance explains a wrong list, and then counts it.
func (a *audit) excuses(v view, id instanceID, evidence Evidence) bool {
	tolerance := a.excused.find(v)
	if tolerance != "" {
		a.excused.count(excusedCase{tolerance: tolerance, id: id}, evidence)
	}
	return tolerance != ""
}

// addTo adds the counts to a concluded verdict.
func (a *audit) addTo(v Verdict) Verdict { return a.Coverage.addTo(a.excused.addTo(v)) }

// withoutMajority is the rule of NeedsMajority for requests.
func withoutMajority(in Input) excuse[*model.Operation] {
	g := groupsOf(in)
	when := "its node is not in a majority that has had time to elect a leader"
	return excuse[*model.Operation]{NeedsMajority, when, func(o *model.Operation) bool {
		v := view{Node: nodeOf(o), Asked: o.Invoked.T - g.bounds.Sync, Answered: max(o.Invoked.T, o.Completed.T)}
		return !g.current(v)
	}}
}

// routeTimeout is how long nats-server keeps a silent route: it pings every 30 s, and allows two without an answer.
const routeTimeout = 90 * time.Second

// staleRoute is the rule of StaleRoute.
func staleRoute(in Input) excuse[*model.Operation] {
	t := timesOf(in)
	var stale []span
	for _, s := range in.Plan.Strikes {
		cutsTCP := s.Kind.Cuts() && !s.UDP
		silent := cutsTCP || s.Kind == run.KindCloggedLink || s.Kind == run.KindPause ||
			facts.CutsPower(s.Kind)
		if silent && s.Skipped == "" && facts.HitsNode(in.Run, s) { // TCP may wait as long again before it retransmits
			stale = append(stale, span{From: s.At, To: s.At + min(2*t.periodOf(s).Length(), routeTimeout)})
		}
	}
	stale = joined(stale)
	when := "it is a read that may have gone to a replica that fell silent in the last " + words.Bound(routeTimeout)
	return excuse[*model.Operation]{StaleRoute, when, func(o *model.Operation) bool {
		reads := o.Invoked.Call == model.Query || o.Invoked.Call == model.Observe
		return reads && facts.Within(stale, o.Invoked.T, o.Invoked.T)
	}}
}

// underFaults is the sentence of a guarantee that says how faults limit it.
func underFaults(bounds Bounds) string {
	return fmt.Sprintf("During faults, this applies to each group of nodes that reach each other, for what it "+
		"acknowledged. A group has %s to adapt to a loss, and %s to adapt to a start or a heal.",
		words.Bound(bounds.Detect), words.Bound(bounds.Converge))
}
