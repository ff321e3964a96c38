package lists

import (
	"context"
	"fmt"
	"slices"

	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/history"
	"muster/checker/internal/reach"
	"muster/internal/base/facts"
	"muster/internal/base/verdict"
	"muster/internal/base/words"
	"muster/model"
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
// A subscriber does not see every change. So subscriptions with a filter are not judged, nor are services with
// settings, overrides or disabled instances. Clients record repeated pushes only over gRPC.
func NoRepeat(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.NoRepeat, Guarantee: fmt.Sprintf(
		"Later than %s after a write to its service, a subscriber is pushed an unchanged list at most once, while "+
			"its node's group is stable.",
		words.Bound(in.Bounds.Sync))}
	m := allowed.Of(in)
	judged, wrong := 0, conclude.WrongViews{Verdict: &result}
	for _, s := range in.Subscriptions() {
		explained, transparent := writeTimes(m.Services[s.Service], m.Groups)
		if !transparent || s.Filter != (model.Filter{}) || len(s.Pushes) == 0 {
			continue
		}
		var stable []facts.Span
		for _, t := range m.TermsOf(s, func(e *reach.Epoch, nodes reach.NodeSet) bool {
			return e.Stable.Contains(nodes)
		}) {
			stable = append(stable, t.Inside...)
		}
		explained = facts.Joined(slices.Concat(explained, s.Span.Without(facts.Joined(stable)),
			[]facts.Span{{From: s.Span.From, To: m.Latest(s.Span.From, m.Bounds.Sync)}}))
		if len(s.Span.Without(explained)) > 0 {
			judged++
		}
		for i := 2; i < len(s.Pushes); i++ {
			first, second, third := s.Pushes[i-2], s.Pushes[i-1], s.Pushes[i]
			touches := func(e facts.Span) bool { return e.From <= third.Answered && second.Answered <= e.To }
			if sameList(first, second) && sameList(second, third) && !slices.ContainsFunc(explained, touches) {
				wrong.AddOfService(third, s.Service, "was pushed the same list of %s at %s, %s and %s",
					s.Service, words.Seconds(first.Answered), words.Seconds(second.Answered),
					words.Seconds(third.Answered))
			}
		}
	}
	switch {
	case wrong.Lists > 0:
		return conclude.Violated(result, verdict.CauseRepeated,
			"an unchanged list was pushed repeatedly, in %s", words.Counted(wrong.Lists, "case"))
	case judged == 0:
		return conclude.Undecided(result, verdict.CauseNothingToJudge,
			"no subscription that shows every change outlasted the writes and faults")
	}
	return conclude.Holds(result, "%s got no repeated pushes", words.Counted(judged, "subscription"))
}

// writeTimes returns the periods in which a write to the service may cause a push. transparent is false if the service
// can change without a change of its list. s may be nil.
func writeTimes(s *allowed.Service, g *reach.Groups) (periods []facts.Span, transparent bool) {
	if s == nil || len(s.Settings.Writes) > 0 {
		return nil, false
	}
	for _, i := range s.Instances {
		if len(i.Overrides.Writes) > 0 || allowed.Disabled(i.Actions) {
			return nil, false
		}
		for _, w := range i.Published.Writes {
			period := facts.Span{From: w.Invoked, To: facts.Never}
			if w.Acknowledged() {
				period.To = g.Due(w)
			}
			periods = append(periods, period)
		}
	}
	return periods, true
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
