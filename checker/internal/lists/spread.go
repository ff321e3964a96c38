package lists

import (
	"context"
	"fmt"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/reach"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model/words"
)

// Spread judges whether a write reaches the rest of its group in time, also while other nodes are down:
//
//	n3 is down      |======================
//	register at n1     [--]<- Sync ->|
//	n2 lists        - - - - - - - - - - a a
//	                                  ^ violated
func Spread(_ context.Context, in history.Input) verdict.Verdict {
	b := in.Bounds
	guarantee := fmt.Sprintf(
		"An ephemeral registration or deregistration reaches the rest of its group within %s, even "+
			"while other nodes are down or cut off.", words.Bound(b.Sync))
	return judgeChecks(in, verdict.Verdict{Property: verdict.Spread, Guarantee: guarantee}, concludeSpread)
}

var spreadChecks = listProperty{
	property: verdict.Spread, site: tolerance.Spread, unit: "listed instance",
	concerns: func(s situation, _ *reader) bool { return s.spreads() && s.List.Node != s.write.Node },
	names: func(s situation, found allowed.Mismatch) bool {
		return found&(allowed.Missing|allowed.Lingering) != 0 && s.spreads()
	},
	why: unspreadText,
}

func concludeSpread(t *tally, _ *classes, in history.Input, v verdict.Verdict) verdict.Verdict {
	switch {
	case t.Wrong > 0:
		return conclude.Violated(v, verdict.CauseStale, "a change reached the other nodes late, in %s of %d",
			words.Counted(t.Wrong, "list"), t.Judged)
	case t.Judged == t.Excused:
		return conclude.Undecided(v, verdict.CauseNothingToJudge,
			"no registration or deregistration stayed unchanged for %s while "+
				"another node of its group was observed", words.Bound(in.Bounds.Sync))
	}
	v = conclude.Holds(v, "changes appeared in time in all %s from the other nodes",
		words.Counted(t.Judged-t.Excused, "list"))
	if !t.reduced {
		return conclude.Without(v,
			conclude.Doubtf(verdict.CauseNothingToJudge, "no change was due while nodes were down or cut off"))
	}
	return v
}

// spreads reports whether the instance was written within a lease of the list, in a group that
// has had no new or impaired link since.
func (s situation) spreads() bool {
	if s.intent == changing || s.write == nil || s.List.Answered > s.write.Invoked+s.Instance.MinRemovalAge {
		return false
	}
	viewer, known := s.Groups.Numbers[s.List.Node]
	if !known {
		return false
	}
	group := s.Groups.Epochs[s.Groups.At(s.write.Invoked)].PossiblePeers[viewer]
	since := facts.Span{From: s.write.Invoked, To: s.List.Answered}
	return group.Contains(s.Groups.Recipients(*s.write)) && s.Groups.Always(since, func(e *reach.Epoch) bool {
		for node := range group.All() {
			if e.SettledPeers[node] != group || e.ForwardsTo(node) != group {
				return false
			}
		}
		return true
	})
}
