package checker

import (
	"context"
	"fmt"

	"muster/internal/base/words"
)

// spread judges whether a write reaches the rest of its group in time, also while other nodes are down:
//
//	n3 is down      |======================
//	register at n1     [--]<- Sync ->|
//	n2 lists        - - - - - - - - - - a a
//	                                  ^ violated
func spread(_ context.Context, in runInput) Verdict {
	b := in.Bounds
	guarantee := fmt.Sprintf(
		"An ephemeral registration or deregistration reaches the rest of its group within %s, even "+
			"while other nodes are down or cut off.", words.Bound(b.Sync))
	return judgeChecks(in, Verdict{Property: Spread, Guarantee: guarantee}, concludeSpread)
}

var spreadChecks = listProperty{
	property: Spread, unit: "listed instance",
	concerns: func(s situation, _ *reader) bool { return s.spreads() && s.Node != s.write.Node },
	names: func(s situation, found mismatch) bool {
		return found&(missing|lingering) != 0 && s.spreads()
	},
	why: unspreadText,
}

func concludeSpread(t *tally, _ *classes, in runInput, v Verdict) Verdict {
	switch {
	case t.Wrong > 0:
		return v.violated(CauseStale, "a change reached the other nodes late, in %s of %d",
			words.Counted(t.Wrong, "list"), t.Judged)
	case t.Judged == t.Excused:
		return v.undecided(CauseNothingToJudge, "no registration or deregistration stayed unchanged for %s while "+
			"another node of its group was observed", words.Bound(in.Bounds.Sync))
	}
	v = v.holds("changes appeared in time in all %s from the other nodes",
		words.Counted(t.Judged-t.Excused, "list"))
	if !t.reduced {
		return v.without(doubtf(CauseNothingToJudge, "no change was due while nodes were down or cut off"))
	}
	return v
}

// spreads reports whether the instance was written within a lease of the list, in a group that
// has had no new or impaired link since.
func (s situation) spreads() bool {
	if s.intent == changing || s.write == nil || s.Answered > s.write.Invoked+s.promises.RemovedAfter {
		return false
	}
	viewer, known := s.numbers[s.Node]
	if !known {
		return false
	}
	group, since := s.epochs[s.at(s.write.Invoked)].reach[viewer], span{From: s.write.Invoked, To: s.Answered}
	return group.contains(s.asked(*s.write)) && s.always(since, func(e *epoch) bool {
		for node := range group.all() {
			if e.settled[node] != group || e.forwardsTo(node) != group {
				return false
			}
		}
		return true
	})
}
