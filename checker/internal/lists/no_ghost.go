package lists

import (
	"context"
	"fmt"
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// NoGhost judges whether ephemeral instances disappear after their deregistration or their expiry:
//
//	deregister  [--]<- Sync ->|
//	n2 lists    a a a a a a a a a - -
//	                            ^ violated
func NoGhost(_ context.Context, in history.Input) verdict.Verdict {
	b := in.Bounds
	guarantee := fmt.Sprintf("No node lists an ephemeral instance %s after its deregistration was acknowledged, or %s "+
		"after its client's last sign of life. %s After that time, the silence timer restarts, unless the "+
		"instance had to be gone before the fault.",
		words.Bound(b.Sync), words.Bound(b.RemovedAfter+b.ExpirySlack), underFaults(b))
	return judgeChecks(in, verdict.Verdict{Property: verdict.NoGhost, Guarantee: guarantee}, concludeNoGhost)
}

var noGhostChecks = listProperty{
	property: verdict.NoGhost, site: tolerance.NoGhost, unit: "absence",
	concerns: func(s situation, _ *reader) bool {
		expired := s.intent == silent &&
			s.IsLate(allowed.States{TimerStarts: facts.Span{To: s.LastArrival()}}, s.Instance.Promises.RemovedAfter)
		return s.intent == withdrawn || expired
	},
	names: func(_ situation, found allowed.Mismatch) bool { return found&(allowed.Lingering|allowed.Overdue) != 0 },
	why:   ghostText,
}

func concludeNoGhost(t *tally, all *classes, in history.Input, v verdict.Verdict) verdict.Verdict {
	anyLeft := t.Total > 0 || slices.ContainsFunc(
		in.Record(true).Actions, func(a facts.Action) bool { return a.Call == model.Deregister && a.Acknowledged() })
	switch {
	case t.Wrong > 0:
		return conclude.Violated(v, verdict.CauseLingering,
			"an instance that should be gone appears in %s", words.Counted(t.Wrong, "list"))
	case t.Judged == 0 && len(all.of(verdict.NoLoss).right) > 0 && anyLeft:
		return conclude.Without(conclude.Holds(v, "no list shows an instance that was never registered"),
			conclude.Doubtf(verdict.CauseNothingToJudge, "no deregistration or removal became due"))
	case len(t.right) == 0:
		return conclude.Undecided(v, verdict.CauseNothingToJudge,
			"no instance was deregistered or silent long enough to be gone before the run ended at %s",
			words.Seconds(in.End()))
	}
	return conclude.Holds(v, "%s gone from every list", words.Counted(len(t.right), "deregistered or silent instance"))
}
