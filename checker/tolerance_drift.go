package checker

import (
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/model/run"
)

// agreedAge is by how much the ages of a heartbeat at two of muster's nodes may differ, before one refuses the other's
// copy.
const agreedAge = 2 * time.Second

// driftedTimers returns the rule of DriftedTimer, or none if no node's clock drifts.
func driftedTimers(in runInput) []rule[disagreement] {
	m := groupsOf(in)
	var drifts []run.Injection
	for _, s := range in.Plan.Strikes {
		if s.Kind == run.KindClockDrift && s.Skipped == "" && facts.HitsNode(in.Run, s) {
			drifts = append(drifts, s)
		}
	}
	if len(drifts) == 0 {
		return nil
	}
	actions, _ := in.record(true).ByInstance()
	when := "its instance is expiring, and the nodes' clocks have together drifted by 2 s since the last sign of life"
	return []rule[disagreement]{{when, func(d disagreement) bool {
		sign := lastSign(actions[d.id], d.span.To)
		inValues := !d.inHealth && !slices.Contains(d.shows[:], "")
		if sign == nil || m.usesConnection(sign.Client) || inValues {
			return false
		}
		var skew time.Duration
		for _, s := range drifts {
			for _, part := range m.times.periodOf(s).Within([]span{{From: sign.Invoked, To: d.span.From}}) {
				skew += time.Duration(float64(part.Length()) * s.Drift / 1e6).Abs()
			}
		}
		promises := m.boundsFor(actions[d.id])
		gone := m.latest(m.times.arrival(*sign), promises.RemovedAfter+promises.ExpirySlack) + skew + m.bounds.Sync
		return skew > agreedAge && d.span.From >= m.soonest(sign.Invoked, promises.UnhealthyAfter) &&
			d.span.To <= gone && d.span.Length() <= skew+2*m.bounds.Sync
	}}}
}

// wallClock is the rule of WallClock. Any node's clock counts, because any node may be responsible for the instance.
func wallClock(in runInput) []rule[view] {
	wrong, when := wrongClocks(in, groupsOf(in), func(kind run.Kind) bool { return kind != run.KindClockDrift })
	return []rule[view]{{when, func(v view) bool { return len(v.During().Among(wrong)) > 0 }}}
}
