package checker

import (
	"context"
	"fmt"
	"slices"

	"muster/internal/base/words"
	"muster/model"
)

// noGhost judges whether ephemeral instances disappear after their deregistration or their expiry:
//
//	deregister  [--]<- Sync ->|
//	n2 lists    a a a a a a a a a - -
//	                            ^ violated
func noGhost(_ context.Context, in runInput) Verdict {
	b := in.Bounds
	guarantee := fmt.Sprintf("No node lists an ephemeral instance %s after its deregistration was acknowledged, or %s "+
		"after its client's last sign of life. %s The silence timer then restarts.",
		words.Bound(b.Sync), words.Bound(b.RemovedAfter+b.ExpirySlack), underFaults(b))
	return judgeChecks(in, Verdict{Property: NoGhost, Guarantee: guarantee}, concludeNoGhost)
}

var noGhostChecks = listProperty{
	property: NoGhost, unit: "absence",
	concerns: func(s situation, _ *reader) bool {
		expired := s.intent == silent && s.late(states{heard: span{To: s.lastArrival()}}, s.promises.RemovedAfter)
		return s.intent == withdrawn ||
			expired
	},
	names: func(_ situation, found mismatch) bool { return found&(lingering|overdue) != 0 },
	why:   ghostText,
}

func concludeNoGhost(t *tally, all *classes, in runInput, v Verdict) Verdict {
	anyLeft := t.Total > 0 || slices.ContainsFunc(
		in.record(true).Actions, func(a action) bool { return a.Call == model.Deregister && a.Acknowledged() })
	switch {
	case t.Wrong > 0:
		return v.violated(CauseLingering,
			"an instance that should be gone appears in %s", words.Counted(t.Wrong, "list"))
	case t.Judged == 0 && len(all.of(NoLoss).right) > 0 && anyLeft:
		return v.holds("no list shows an instance that was never registered").
			without(doubtf(CauseNothingToJudge, "no deregistration or removal became due"))
	case len(t.right) == 0:
		return v.undecided(CauseNothingToJudge,
			"no instance was deregistered or silent long enough to be gone before the run ended at %s",
			words.Seconds(in.end()))
	}
	return v.holds("%s gone from every list", words.Counted(len(t.right), "deregistered or silent instance"))
}
