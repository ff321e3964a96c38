package lists

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// NoRepeat judges whether nodes keep pushing a list that has not changed. One repetition is allowed, because the end of
// a connection or a copy can cause a push without changing the list.
//
//	write        [--]<- Sync ->|
//	subscriber      a    b   b      b      b
//	                         |      |      violated
//	                         |      allowed once
//	                         explained by the write
//
// A subscriber does not see every change. So subscriptions with a filter are only counted, and so are those from
// the first settings or overrides of their service. Clients record repeated pushes only over gRPC.
func NoRepeat(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.NoRepeat, Guarantee: fmt.Sprintf(
		"Later than %s after a write to its service, a subscriber is pushed an unchanged list at most once, while "+
			"its node's group is stable.",
		words.Bound(in.Bounds.Sync))}
	m := allowed.Of(in)
	coverage, wrong := conclude.Counting("subscription"), conclude.WrongViews{Verdict: &result}
	for _, s := range in.Subscriptions() {
		if s.Filter != (model.Filter{}) {
			coverage.Exempt(filtered)
			continue
		}
		explained, configured := unseenChanges(m, cmp.Or(m.Services[s.Service], &allowed.Service{}))
		var stable []facts.Span
		for _, t := range m.TermsOf(s, func(e *reach.Epoch, nodes reach.NodeSet) bool {
			return e.StableNodes.Contains(nodes)
		}) {
			stable = append(stable, t.ServedPeriods...)
		}
		explained = facts.Joined(slices.Concat(explained, s.Span.Without(facts.Joined(stable)),
			[]facts.Span{{From: s.Span.From, To: m.Latest(s.Span.From, m.Bounds.Sync)}}))
		if configured < s.Span.To {
			coverage.Exempt(withSettings)
		} else {
			coverage.Count(len(s.Pushes) > 0 && len(s.Span.Without(explained)) > 0)
		}
		for i := 2; i < len(s.Pushes); i++ {
			first, second, third := s.Pushes[i-2], s.Pushes[i-1], s.Pushes[i]
			touches := func(e facts.Span) bool { return e.From <= third.Answered && second.Answered <= e.To }
			if sameList(*first, *second) && sameList(*second, *third) && !slices.ContainsFunc(explained, touches) {
				wrong.AddOfService(*third, s.Service, "was pushed the same list of %s at %s, %s and %s",
					s.Service, words.Seconds(first.Answered), words.Seconds(second.Answered),
					words.Seconds(third.Answered))
			}
		}
	}
	switch {
	case wrong.Lists > 0:
		result = conclude.Violated(result, verdict.CauseRepeated,
			"an unchanged list was pushed repeatedly, in %s", words.Counted(wrong.Lists, "case"))
	case coverage.Judged == 0:
		result = conclude.Undecided(result, verdict.CauseNothingToJudge,
			"no subscription that shows every change outlasted the writes and faults")
	default:
		result = conclude.Holds(result, "%s got no repeated pushes", words.Counted(coverage.Judged, "subscription"))
	}
	return coverage.AddTo(result)
}

// The subscriptions that do not see every change of their service.
var (
	filtered     = conclude.Exemption{Name: "filtered", Text: "with a filter"}
	withSettings = conclude.Exemption{Name: "configured", Text: "after a write of settings or overrides"}
)

// unseenChanges returns the periods in which a service may cause a push without a change of its list. configured is
// when it first got settings or overrides, which may expire at any later time, or never.
func unseenChanges(m *allowed.Model, s *allowed.Service) (periods []facts.Span, configured time.Duration) {
	configured = facts.Never
	for _, w := range s.Settings.Writes {
		configured = min(configured, w.Invoked)
	}
	for _, i := range s.Instances {
		for _, w := range i.Overrides.Writes {
			configured = min(configured, w.Invoked)
		}
		for _, w := range i.Registrations.Writes {
			ended := w.Effective()
			if i.IsEphemeral {
				ended = m.Times.LateUntil(w)
			}
			periods = append(periods, facts.Span{From: w.Invoked, To: m.Latest(ended, m.Bounds.Sync)})
		}
		periods = append(periods, i.Periods(m.Bounds.Sync, func(horizon, answered time.Duration) bool {
			return m.Written(i, horizon, answered).MayBeDisabled()
		})...)
	}
	return append(periods, facts.Span{From: configured, To: facts.Never}), configured
}

// sameList reports whether two views list all instances identically.
func sameList(a, b facts.View) bool {
	return len(a.Listed) == len(b.Listed) &&
		!slices.ContainsFunc(a.Listed, func(i model.Instance) bool { return !listedIdentically(&a, &b, i.Key()) })
}

// listedIdentically reports whether two views list an instance identically.
func listedIdentically(a, b *facts.View, key model.InstanceKey) bool {
	for i, j := 0, 0; ; i, j = i+1, j+1 {
		i, j = a.Next(key, i), b.Next(key, j)
		if i == len(a.Listed) || j == len(b.Listed) {
			return i == len(a.Listed) && j == len(b.Listed)
		}
		if !history.SameInstance(a.Listed[i], b.Listed[j]) {
			return false
		}
	}
}
