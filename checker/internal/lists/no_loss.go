package lists

import (
	"context"

	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model/words"
)

// NoLoss judges whether live ephemeral instances are listed as healthy:
//
//	register    [--]<- Sync ->|
//	heartbeats        |    |    |    |    |
//	n2 lists    - - - - a a a a a a - a a a
//	                                ^ violated
func NoLoss(_ context.Context, in history.Input) verdict.Verdict {
	b := in.Bounds
	guarantee := "Every node lists an acknowledged ephemeral instance as healthy while its client sends heartbeats, " +
		"and a restarted node does so from its first answer. " + underFaults(b)
	if in.Traits().DiscountsPauses {
		guarantee += " A node that resumes after a pause keeps the instances whose heartbeats reached the others."
	}
	return judgeChecks(in, verdict.Verdict{Property: verdict.NoLoss, Guarantee: guarantee}, concludeNoLoss)
}

var noLossChecks = listProperty{
	property: verdict.NoLoss, site: tolerance.NoLoss, judgesHealth: true, unit: "listed instance",
	concerns: func(s situation, _ *reader) bool {
		hides, _ := s.Hidden(s.States)
		visible := !hides || s.Entry != nil
		return s.intent == live && visible
	},
	names: func(s situation, found allowed.Mismatch) bool { return found&allowed.TooSoon != 0 && !s.mute },
	why:   lostText,
}

func concludeNoLoss(t *tally, _ *classes, _ history.Input, v verdict.Verdict) verdict.Verdict {
	switch {
	case t.Wrong > 0:
		return conclude.Violated(v, verdict.CauseMissing, "a live instance is missing or unhealthy in %s of %d",
			words.Counted(t.Wrong, "list"), t.Judged)
	case len(t.right) == 0:
		return conclude.Undecided(v, verdict.CauseNothingToJudge,
			"no live instance stayed registered until a node had to list it")
	}
	return conclude.Holds(v, "%s found wherever that was required, in %s",
		words.Counted(len(t.right), "live instance"), words.Counted(t.Judged-t.Excused, "list"))
}
