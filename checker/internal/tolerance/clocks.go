package tolerance

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model/run"
)

// maxAgeDifference is by how much the ages of a heartbeat at two of muster's nodes may differ, before one refuses the
// other's copy.
const maxAgeDifference = 2 * time.Second

// driftedTimers returns the rule of DriftedTimer, or none if no node's clock drifts. Any node's clock counts, because
// its early expiry may reach one peer and not another.
//
//	last heartbeat   |
//	n2, a fast clock  a a a a a a - - - - - -
//	n1                a a a a a a a a a a - -
//	                              |<----->| at most the drift, plus twice Sync
func driftedTimers(in history.Input) []rule[Disagreement] {
	m := reach.Of(in)
	var drifts []run.Injection
	for _, s := range in.Plan.Injections {
		if s.Kind.Has(run.DriftsClock) && s.Skipped == "" && facts.HitsNode(in.Run, s) {
			drifts = append(drifts, s)
		}
	}
	if len(drifts) == 0 {
		return nil
	}
	actions, _ := in.Record(true).ByInstance()
	when := "its instance is expiring, and the nodes' clocks have together drifted by 2 s since the last sign of life"
	return []rule[Disagreement]{{when, func(d Disagreement) bool {
		sign := history.LastSign(actions[d.ID], d.Span.To)
		inValues := !d.InHealth && !slices.Contains(d.Shows[:], "")
		if sign == nil || m.UsesConnection(sign.Client) || inValues {
			return false
		}
		var skew time.Duration
		for _, s := range drifts {
			for _, part := range m.Times.PeriodOf(s).Within([]facts.Span{{From: sign.Invoked, To: d.Span.From}}) {
				skew += time.Duration(float64(part.Length()) * s.Drift / 1e6).Abs()
			}
		}
		promises := m.BoundsFor(actions[d.ID])
		gone := m.Latest(m.Times.Arrival(*sign), promises.RemovedAfter+promises.ExpirySlack) + skew + m.Bounds.Sync
		return skew > maxAgeDifference && d.Span.From >= m.Soonest(sign.Invoked, promises.UnhealthyAfter) &&
			d.Span.To <= gone && d.Span.Length() <= skew+2*m.Bounds.Sync
	}}}
}

// wallClock is the rule of WallClock. Any node's clock counts, because any node may be responsible for the instance,
// and its peers apply that node's removals.
//
//	n2's clock is wrong  |=========|<- Converge ->|
//	may be out of date   |========================|
func wallClock(in history.Input) []rule[facts.View] {
	wrong, when := reach.WrongClocks(in, reach.Of(in), run.DriftsClock)
	return []rule[facts.View]{{when, func(v facts.View) bool { return len(v.During().Among(wrong)) > 0 }}}
}
