package incident

import (
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/compare"
	"muster/checker/internal/track"
	"muster/checker/verdict"
)

// OfDifference returns the incident of two viewers that disagreed for longer than one of facts.BoundNames. If the model
// shows which of them is at fault, it is that viewer's incident. Otherwise it lasts until they agree again.
func OfDifference(
	in history.Input, d compare.Difference, ephemeral bool, bound string, e verdict.Evidence,
) verdict.Incident {
	other := inquiryOf(in, subject{d.Nodes[0], d.ID, ephemeral})
	odd := inquiryOf(in, subject{d.Nodes[1], d.ID, ephemeral})
	from := max(e.T, d.Span.From+in.Bound(bound).Limit)
	suspects := []*inquiry{odd, other}
	if bound == facts.BoundPush {
		suspects = suspects[:1]
	}
	for _, t := range suspects {
		if v := t.firstMismatch(facts.Span{From: e.T, To: d.Span.To}); v != nil {
			m := Mismatch{View: *v, Evidence: e}
			m.Evidence.Node = t.viewer
			i := t.incident(m)
			i.From = v.Answered
			if bound != facts.BoundPush || i.Kind == verdict.Wrong { // a push is late by its own bound
				return i
			}
		}
	}
	until, agreed := agreement(odd, other, d.Span.To)
	deadline := After(in, "the difference began", d.Span.From, bound).OrRecovery(in, from)
	i := deadline.Missed("disagreed with "+other.viewer, e, until, agreed)
	i.From = min(from, i.To)
	i.Symptoms = []verdict.Symptom{verdict.Disagreement}
	return i
}

// firstMismatch returns the viewer's first list in a period from which on the model rejects its entry, or nil. The
// entry must not change in that period.
func (t *inquiry) firstMismatch(period facts.Span) *facts.View {
	n := t.phases.At(period.To - 1)
	if n < 0 {
		return nil
	}
	lists := slices.DeleteFunc(slices.Clone(t.phases[n].Lists), func(v *facts.View) bool {
		return !period.Overlaps(v.During())
	})
	first := sort.Search(len(lists), func(i int) bool {
		c := t.check(*lists[i])
		return c.Mismatch(c.States) != 0
	})
	if first == len(lists) {
		return nil
	}
	return lists[first]
}

// agreement returns when two viewers next listed the same after a moment. If they never do, it returns when the first
// was last seen.
func agreement(odd, other *inquiry, after time.Duration) (at time.Duration, agreed bool) {
	at = after
	for _, p := range odd.phases[max(odd.phases.At(after-1), 0):] {
		at = p.Last().Answered
		if p.Last().Pushed() && p.Lists[0].Answered < after {
			pushedLater := slices.ContainsFunc(p.Lists, func(v *facts.View) bool {
				return !v.Sampled && v.Answered >= after
			})
			if !pushedLater { // see recovery
				continue
			}
		}
		for _, q := range other.phases[max(other.phases.At(after-1), 0):] {
			from := max(after, p.Lists[0].Answered, q.Lists[0].Answered)
			until := min(odd.nextChange(*p.Last()), other.nextChange(*q.Last()))
			if track.SameEntry(p.Entry, q.Entry) && from <= until {
				return from, true
			}
		}
	}
	return at, false
}
