package checker

import (
	"context"
	"fmt"
	"slices"

	"muster/internal/base/words"
	"muster/model"
)

// repeats judges whether nodes keep pushing a list that has not changed. One repetition is allowed, because the end of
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
func repeats(_ context.Context, in runInput) Verdict {
	verdict := Verdict{Property: NoRepeat, Guarantee: fmt.Sprintf(
		"Later than %s after a write to its service, a subscriber is pushed an unchanged list at most once, while "+
			"its node's group is stable.",
		words.Bound(in.Bounds.Sync))}
	m := in.registry()
	judged, wrong := 0, wrongViews{verdict: &verdict}
	for _, s := range in.subscriptions() {
		explained, transparent := m.services[s.service].writeTimes(m.groups)
		if !transparent || s.filter != (model.Filter{}) || len(s.pushes) == 0 {
			continue
		}
		var stable []span
		for _, t := range m.termsOf(s, func(e *epoch, nodes nodeSet) bool { return e.stable.contains(nodes) }) {
			stable = append(stable, t.inside...)
		}
		explained = joined(slices.Concat(explained, s.span.Without(joined(stable)),
			[]span{{From: s.span.From, To: m.latest(s.span.From, m.bounds.Sync)}}))
		if len(s.span.Without(explained)) > 0 {
			judged++
		}
		for i := 2; i < len(s.pushes); i++ {
			first, second, third := s.pushes[i-2], s.pushes[i-1], s.pushes[i]
			touches := func(e span) bool { return e.From <= third.Answered && second.Answered <= e.To }
			if sameList(first, second) && sameList(second, third) && !slices.ContainsFunc(explained, touches) {
				wrong.addOfService(third, s.service, "was pushed the same list of %s at %s, %s and %s",
					s.service, words.Seconds(first.Answered), words.Seconds(second.Answered),
					words.Seconds(third.Answered))
			}
		}
	}
	switch {
	case wrong.lists > 0:
		return verdict.violated(CauseRepeated,
			"an unchanged list was pushed repeatedly, in %s", words.Counted(wrong.lists, "case"))
	case judged == 0:
		return verdict.undecided(CauseNothingToJudge,
			"no subscription that shows every change outlasted the writes and faults")
	}
	return verdict.holds("%s got no repeated pushes", words.Counted(judged, "subscription"))
}

// writeTimes returns the periods in which a write to the service may cause a push. transparent is false if the service
// can change without a change of its list. s may be nil.
func (s *serviceModel) writeTimes(g *groups) (periods []span, transparent bool) {
	if s == nil || len(s.settings.writes) > 0 {
		return nil, false
	}
	for _, i := range s.instances {
		if len(i.overrides.writes) > 0 || disabled(i.actions) {
			return nil, false
		}
		for _, w := range i.published.writes {
			period := span{From: w.Invoked, To: never}
			if w.Acknowledged() {
				period.To = g.due(w)
			}
			periods = append(periods, period)
		}
	}
	return periods, true
}

// sameList reports whether two views list all instances identically.
func sameList(a, b view) bool {
	return len(a.Listed) == len(b.Listed) &&
		!slices.ContainsFunc(a.Listed, func(i model.Instance) bool { return !listedIdentically(&a, &b, i.Key()) })
}

// listedIdentically reports whether two views list an instance identically.
func listedIdentically(a, b *view, key model.InstanceKey) bool {
	for i, j := 0, 0; ; i, j = i+1, j+1 {
		i, j = a.Next(key, i), b.Next(key, j)
		if i == len(a.Listed) || j == len(b.Listed) {
			return i == len(a.Listed) && j == len(b.Listed)
		}
		if !sameInstance(a.Listed[i], b.Listed[j]) {
			return false
		}
	}
}
