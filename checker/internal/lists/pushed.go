package lists

import (
	"cmp"
	"context"
	"fmt"

	"muster/checker/internal/compare"
	"muster/checker/internal/conclude"
	"muster/checker/internal/history"
	"muster/checker/internal/reach"
	"muster/checker/internal/tolerance"
	"muster/internal/base/verdict"
	"muster/internal/base/words"
)

// Pushed judges whether subscribers hold the right list. The right list is the one on which the nodes that serve a
// subscriber agree (see groups.publishers), reduced to its clusters. Whether the nodes are right is for other checkers
// to say.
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

	excused := tolerance.For[tolerance.Disagreement](in, verdict.Pushed, "wrong list")
	wrong := map[*history.Subscription]bool{}
	for _, d := range found.Differences {
		if !wrong[d.Of] &&
			!excusePush(excused, tolerance.Disagreement{Difference: d.Difference, TooLong: found.TooLong}) {
			wrong[d.Of] = true
			result.Evidence = append(result.Evidence, d.Evidence())
		}
	}

	coverage := conclude.Counting("subscription")
	for _, s := range in.Subscriptions() {
		if found.TooLong(s.Span) {
			coverage.Count(found.Judged[s])
		}
	}
	return coverage.AddTo(excused.AddTo(concludePushed(in, result, found, len(wrong))))
}

// concludePushed words the verdict. wrong counts the subscriptions that violate the property.
func concludePushed(
	in history.Input, result verdict.Verdict, found *compare.SubscriberComparison, wrong int,
) verdict.Verdict {
	all, judged, limit := in.Subscriptions(), found.Judged, found.Limit
	switch {
	case wrong > 0:
		result = conclude.Violated(result, verdict.CauseStale, "%s of %d held a wrong list for longer than %s",
			words.Counted(wrong, "subscription"), len(all), words.Bound(limit))
	case len(judged) == 0 && reach.Unsettled(in, reach.TimesOf(in).Settled).Exists():
		result = conclude.UndecidedBy(result, reach.Unsettled(in, reach.TimesOf(in).Settled))
	case len(judged) == 0:
		result = conclude.Undecided(result, verdict.CauseNothingToJudge,
			"none of %s lasted for %s while its nodes served it and agreed",
			words.Counted(len(all), "subscription"), words.Bound(limit))
	default:
		result = conclude.Holds(result, "%s of %d lasted long enough to check, and matched the nodes' list",
			words.Counted(len(judged), "subscription"), len(all))
	}
	if n := found.Unconfirmed(); n > 0 {
		result.Reason += "; not judged: " + words.Counted(n, "subscription") + " differed only between polls"
	}
	if len(found.Doubts) > 0 {
		result.Reason += "; not judged: health in " + words.Counted(len(found.Doubts), "subscription") +
			" while the protect threshold could explain a difference"
	}
	return result
}

// excusePush reports whether a subscriber's difference exceeds the limit only because of a tolerance, and then counts
// it.
func excusePush(excused *tolerance.Excuses[tolerance.Disagreement], d tolerance.Disagreement) bool {
	of := tolerance.Case{Tolerance: excused.Find(d), ID: d.ID, Client: d.Nodes[1], Op: int64(d.Span.From)}
	if of.Tolerance != "" && !excused.Seen[of] { // in another aspect
		excused.Count(of, d.Evidence())
	}
	return of.Tolerance != ""
}
