package lists

import (
	"context"
	"fmt"

	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/reach"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model/words"
)

// Kept judges whether a node keeps the instances whose heartbeats it acknowledges, whatever its peers do:
//
//	heartbeats at n1  |    |    |    |    |    |
//	                  |<- Converge ->|
//	n1 is cut off                      |=========
//	n1 lists          a a a a a a a a a a a - a a
//	                                        ^ violated
func Kept(_ context.Context, in history.Input) verdict.Verdict {
	b := in.Bounds
	guarantee := fmt.Sprintf(
		"A node lists an instance for %s after each heartbeat that it acknowledged, and as healthy "+
			"for %s. This applies once the node has acknowledged heartbeats for %s without a fault of its own. Faults "+
			"of other nodes and of links make no exception.",
		words.Bound(in.EarliestRemoval()), words.Bound(b.UnhealthyAfter), words.Bound(b.Converge))
	return judgeChecks(in, verdict.Verdict{Property: verdict.Kept, Guarantee: guarantee}, concludeKept)
}

var keptChecks = listProperty{
	property: verdict.Kept, site: tolerance.Kept, judgesHealth: true, unit: "listed instance",
	concerns: func(s situation, _ *reader) bool {
		hides, _ := s.Hidden(s.States)
		return !hides && s.IsEarly(s.ownLease(), s.Instance.MinRemovalAge)
	},
	names: func(s situation, found allowed.Mismatch) bool {
		return found&s.Mismatch(s.ownLease())&allowed.TooSoon != 0
	},
	why: unkeptText,
}

func concludeKept(t *tally, _ *classes, _ history.Input, v verdict.Verdict) verdict.Verdict {
	switch {
	case t.Wrong > 0:
		return conclude.Violated(v, verdict.CauseMissing,
			"an instance is missing or unhealthy at the node that acknowledges its "+
				"heartbeats, in %s of %d", words.Counted(t.Wrong, "list"), t.Judged)
	case len(t.right) == 0:
		return conclude.Undecided(v, verdict.CauseNothingToJudge,
			"no node acknowledged an instance's heartbeats for long enough")
	}
	return conclude.Holds(v, "%s from nodes that acknowledge an instance's heartbeats show the instance",
		words.Counted(t.Judged-t.Excused, "list"))
}

// ownLease returns the states that the heartbeats which the list's own node acknowledged would allow.
func (s situation) ownLease() allowed.States {
	own := s.States
	own.TimerStarts.From = reach.LongAgo
	if node, known := s.Groups.Numbers[s.List.Node]; known {
		own.TimerStarts.From = allowed.SentAt(s.Instance.OwnLeases.Sign(node, s.List.View))
	}
	return own
}
