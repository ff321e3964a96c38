package checker

import (
	"context"

	"muster/internal/base/words"
)

// noLoss judges whether live ephemeral instances are listed as healthy:
//
//	register    [--]<- Sync ->|
//	heartbeats        |    |    |    |    |
//	n2 lists    - - - - a a a a a a - a a a
//	                                ^ violated
func noLoss(_ context.Context, in runInput) Verdict {
	b := in.Bounds
	guarantee := "Every node lists an acknowledged ephemeral instance as healthy while its client sends heartbeats, " +
		"and a restarted node does so from its first answer. " + underFaults(b)
	return judgeChecks(in, Verdict{Property: NoLoss, Guarantee: guarantee}, concludeNoLoss)
}

var noLossChecks = listProperty{
	property: NoLoss, judgesHealth: true, unit: "listed instance",
	concerns: func(s situation, _ *reader) bool {
		hides, _ := s.hidden(s.allowed)
		visible := !hides || s.shown != nil
		return s.intent == live && visible
	},
	names: func(s situation, found mismatch) bool { return found&tooSoon != 0 && !s.mute },
	why:   lostText,
}

func concludeNoLoss(t *tally, _ *classes, _ runInput, v Verdict) Verdict {
	switch {
	case t.Wrong > 0:
		return v.violated(CauseMissing, "a live instance is missing or unhealthy in %s of %d",
			words.Counted(t.Wrong, "list"), t.Judged)
	case len(t.right) == 0:
		return v.undecided(CauseNothingToJudge,
			"no live instance stayed registered until a node had to list it")
	}
	return v.holds("%s found in all %s",
		words.Counted(len(t.right), "live instance"), words.Counted(t.Judged-t.Excused, "list"))
}
