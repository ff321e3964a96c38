package checker

import (
	"cmp"
	"context"
	"fmt"

	"muster/internal/base/words"
)

// pushes judges whether subscribers hold the right list. The right list is the one on which the nodes that serve a
// subscriber agree (see groups.publishers), reduced to its clusters. Whether the nodes are right is for other checkers
// to say.
//
//	n1, n2, n3   a a a a b b b b b b b b b b
//	subscriber   a a a a a a b b b b b b b b
//	                     |<-->| at most Bounds.Push
//
// It cannot see a push that is missed if the next one follows in time, nor a wrong list that begins and ends between
// two polls of its nodes.
func pushes(_ context.Context, in runInput) Verdict {
	limit := cmp.Or(in.Bounds.Push, in.Bounds.Sync/2)
	verdict := Verdict{Property: Pushed, Guarantee: fmt.Sprintf(
		"A subscriber's list differs for at most %s from the list on which its nodes agree, once it has reached them "+
			"for %s.",
		words.Bound(limit), words.Bound(in.Bounds.Converge))}
	found := compareSubscribers(in, limit)

	excused, wrong := newExcuses[disagreement](in, Pushed, "wrong list"), map[*subscription]bool{}
	for _, d := range found.differences {
		if !wrong[d.of] && !excusePush(excused, disagreement{d.difference, found.tooLong}) {
			wrong[d.of] = true
			verdict.Evidence = append(verdict.Evidence, d.evidence())
		}
	}

	coverage := counter{Unit: "subscription"}
	for _, s := range in.subscriptions() {
		if found.tooLong(s.span) {
			coverage.count(found.judged[s])
		}
	}
	return coverage.addTo(excused.addTo(concludePushed(in, verdict, found, len(wrong))))
}

// concludePushed words the verdict. wrong counts the subscriptions that violate the property.
func concludePushed(in runInput, verdict Verdict, found *subscriberComparison, wrong int) Verdict {
	all, judged, limit := in.subscriptions(), found.judged, found.limit
	switch {
	case wrong > 0:
		verdict = verdict.violated(CauseStale, "%s of %d held a wrong list for longer than %s",
			words.Counted(wrong, "subscription"), len(all), words.Bound(limit))
	case len(judged) == 0 && unsettled(in, timesOf(in).settled).exists():
		verdict = verdict.undecidedBy(unsettled(in, timesOf(in).settled))
	case len(judged) == 0:
		verdict = verdict.undecided(CauseNothingToJudge,
			"none of %s lasted for %s while its nodes served it and agreed",
			words.Counted(len(all), "subscription"), words.Bound(limit))
	default:
		verdict = verdict.holds("%s of %d lasted long enough to check, and matched the nodes' list",
			words.Counted(len(judged), "subscription"), len(all))
	}
	if n := found.unconfirmed(); n > 0 {
		verdict.Reason += "; not judged: " + words.Counted(n, "subscription") + " differed only between polls"
	}
	if len(found.doubts) > 0 {
		verdict.Reason += "; not judged: health in " + words.Counted(len(found.doubts), "subscription") +
			" while the protect threshold could explain a difference"
	}
	return verdict
}

// excusePush reports whether a subscriber's difference exceeds the limit only because of a tolerance, and then counts
// it.
func excusePush(excused *excuses[disagreement], d disagreement) bool {
	of := excusedCase{excused.find(d), d.id, d.nodes[1], int64(d.span.From)}
	if of.tolerance != "" && !excused.seen[of] { // in another aspect
		excused.count(of, d.evidence())
	}
	return of.tolerance != ""
}
