package checker

import (
	"context"
	"fmt"

	"muster/internal/base/words"
)

// kept judges whether a node keeps the instances whose heartbeats it acknowledges, whatever its peers do:
//
//	heartbeats at n1  |    |    |    |    |    |
//	                  |<- Converge ->|
//	n1 is cut off                      |=========
//	n1 lists          a a a a a a a a a a a - a a
//	                                        ^ violated
func kept(_ context.Context, in runInput) Verdict {
	b := in.Bounds
	guarantee := fmt.Sprintf(
		"A node lists an instance for %s after each heartbeat that it acknowledged, and as healthy "+
			"for %s. This applies once the node has acknowledged heartbeats for %s without a fault of its own. Faults "+
			"of other nodes and of links are no excuse.",
		words.Bound(b.RemovedAfter), words.Bound(b.UnhealthyAfter), words.Bound(b.Converge))
	return judgeChecks(in, Verdict{Property: Kept, Guarantee: guarantee}, concludeKept)
}

var keptChecks = listProperty{
	property: Kept, judgesHealth: true, unit: "listed instance",
	concerns: func(s situation, _ *reader) bool {
		hides, _ := s.hidden(s.allowed)
		return !hides && s.early(s.ownLease(), s.promises.RemovedAfter)
	},
	names: func(s situation, found mismatch) bool { return found&s.mismatch(s.ownLease())&tooSoon != 0 },
	why:   unkeptText,
}

func concludeKept(t *tally, _ *classes, _ runInput, v Verdict) Verdict {
	switch {
	case t.Wrong > 0:
		return v.violated(CauseMissing, "an instance is missing or unhealthy at the node that acknowledges its "+
			"heartbeats, in %s of %d", words.Counted(t.Wrong, "list"), t.Judged)
	case len(t.right) == 0:
		return v.undecided(CauseNothingToJudge, "no node acknowledged an instance's heartbeats for long enough")
	}
	return v.holds("%s from nodes that acknowledge an instance's heartbeats show the instance",
		words.Counted(t.Judged-t.Excused, "list"))
}

// ownLease returns the states that the heartbeats which the list's own node acknowledged would allow.
func (s situation) ownLease() states {
	own := s.allowed
	own.heard.From = longAgo
	if node, known := s.numbers[s.Node]; known {
		own.heard.From = sentAt(s.ownLeases.sign(node, s.view))
	}
	return own
}
