package lists

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/compare"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/reach"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model/words"
)

// Pushed judges whether subscribers hold the right list. The right list is the one on which the nodes that serve a
// subscriber agree (see reach.Groups.TermsOf), reduced to its clusters. Whether the nodes are right is for other
// checkers to say.
//
//	n1, n2, n3   a a a a b b b b b b b b b b
//	subscriber   a a a a a a b b b b b b b b
//	                     |<-->| at most Bounds.Push
//
// It cannot see a push that is missed if the next one follows in time, nor a wrong list that begins and ends between
// two polls of its nodes.
func Pushed(_ context.Context, in history.Input) verdict.Verdict {
	limit := cmp.Or(in.Bounds.Push, in.Bounds.Sync/2)
	result := verdict.Verdict{Property: verdict.Pushed, Guarantee: fmt.Sprintf(
		"A subscriber's list differs for at most %s from the list on which its nodes agree, once it has reached them "+
			"for %s.",
		words.Bound(limit), words.Bound(in.Bounds.Converge))}
	found := compare.Subscribers(in, limit)

	excused := tolerance.Pushed.For(in, "flawed list")
	wrong := map[*history.Subscription]bool{}
	add := func(s *history.Subscription, i verdict.Incident, e verdict.Evidence) {
		if !wrong[s] {
			wrong[s], result.Evidence = true, append(result.Evidence, e)
		}
		result.Incidents = append(result.Incidents, i)
	}
	late := tolerance.Subscribers.For(in, "subscription")
	for _, d := range found.Differences {
		if excusePush(excused, tolerance.Disagreement{Difference: d.Difference, TooLong: found.TooLong}) {
			continue
		}
		evidence := d.Evidence()
		d.Nodes[0] = d.Node
		i := incident.OfDifference(in, d.Difference, d.Of.Ephemeral, facts.BoundPush, evidence)
		stuck := i.Kind == verdict.Stuck && d.Span.Length() > reach.Of(in).Sync(d.Span.From)
		push := tolerance.Push{IsOnlyLate: !stuck && i.Kind != verdict.Wrong}
		of := tolerance.Case{ID: facts.InstanceID{Service: d.Of.Service}, Client: d.Of.Client}
		if !late.Excuse(push, of, evidence) {
			add(d.Of, i, evidence)
		}
	}
	for _, s := range in.Subscriptions() {
		if evidence, invented := inventedPush(in, s); invented {
			add(s, incident.Of(verdict.Wrong, evidence), evidence)
		}
	}

	coverage := conclude.Counting("subscription")
	for _, s := range in.Subscriptions() {
		if found.TooLong(s.Span) {
			coverage.Count(found.Judged[s])
		}
	}
	result = concludePushed(in, result, found, len(wrong), late.Any())
	return coverage.AddTo(late.AddTo(excused.AddTo(result)))
}

// inventedPush returns the first push of an entry that nobody wrote and no node listed, however soon another follows.
func inventedPush(in history.Input, s *history.Subscription) (e verdict.Evidence, found bool) {
	var checks []allowed.Check
	for _, push := range s.Pushes {
		checks = allowed.Of(in).ChecksOf(*push, s.Ephemeral, checks)
		for n := range checks {
			c := &checks[n]
			if c.Entry == nil || c.States.Explain(c.Entry) || !c.IsInvented() {
				continue
			}
			id := c.Instance.ID
			pushed := facts.Showing(*push, id.Key)
			fromNode := func(v *facts.View) bool {
				return v.Service == id.Service && !v.Pushed() && facts.Showing(*v, id.Key) == pushed
			}
			if !slices.ContainsFunc(in.Record(s.Ephemeral).Views, fromNode) {
				return conclude.ViewEvidence(*push, id, "was pushed %s with %s, which nobody had written", id.Key,
					history.Look(*push, id.Key)), true
			}
		}
	}
	return e, false
}

// concludePushed words the verdict. wrong counts the subscriptions that violate the property. untimed is set if
// a subscriber may be late.
func concludePushed(
	in history.Input, result verdict.Verdict, found *compare.SubscriberComparison, wrong int, untimed bool,
) verdict.Verdict {
	all, judged, limit := in.Subscriptions(), found.Judged, found.Limit
	switch {
	case wrong > 0 && len(found.Differences) == 0:
		result = conclude.Violated(result, verdict.CauseWrongData, "%s of %d got an instance that nobody had written",
			words.Counted(wrong, "subscription"), len(all))
	case wrong > 0 && untimed:
		result = conclude.Violated(result, verdict.CauseStale,
			"%s of %d got a wrong list, or kept an old one to the end", words.Counted(wrong, "subscription"), len(all))
	case wrong > 0:
		result = conclude.Violated(result, verdict.CauseStale, "%s of %d held a wrong list for longer than %s",
			words.Counted(wrong, "subscription"), len(all), words.Bound(limit))
	case len(judged) == 0 && reach.Unsettled(in, reach.TimesOf(in).SettledAt).Exists():
		result = conclude.UndecidedBy(result, reach.Unsettled(in, reach.TimesOf(in).SettledAt))
	case len(judged) == 0:
		result = conclude.Undecided(result, verdict.CauseNothingToJudge,
			"none of %s lasted for %s while its nodes served it and agreed",
			words.Counted(len(all), "subscription"), words.Bound(limit))
	case untimed:
		result = conclude.Holds(result, "%s of %d lasted long enough to check, and all followed the writes",
			words.Counted(len(judged), "subscription"), len(all))
	default:
		result = conclude.Holds(result, "%s of %d lasted long enough to check, and matched the nodes' list",
			words.Counted(len(judged), "subscription"), len(all))
	}
	if n := found.Unconfirmed(); n > 0 {
		result.Reason += "; not checked: " + words.Counted(n, "subscription") + " differed only between polls"
	}
	if len(found.Doubts) > 0 {
		result.Reason += "; not checked: health in " + words.Counted(len(found.Doubts), "subscription") +
			" while the protect threshold could explain a difference"
	}
	return result
}

// excusePush reports whether a subscriber's difference exceeds the limit only because of a tolerance, and then counts
// it.
func excusePush(excused *tolerance.Excuses[tolerance.Disagreement], d tolerance.Disagreement) bool {
	of := tolerance.Case{Tolerance: excused.Find(d), ID: d.ID, Client: d.Nodes[1], Op: int64(d.Span.From)}
	if of.Tolerance != "" && !excused.CountedCases[of] { // in another aspect
		excused.Count(of, d.Evidence())
	}
	return of.Tolerance != ""
}
