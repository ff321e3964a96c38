package lists

import (
	"context"
	"fmt"

	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model/words"
)

// AsWritten judges whether lists show the values that were written. A missing live instance and a deregistered one
// that is listed contradict the writes too:
//
//	register v1  [--]
//	register v2        [--]<- Sync ->|
//	n2 may list  v1    v1 or v2       v2, and never v3
//
// It does not judge the health of a persistent instance that was registered as healthy. The property probed does.
func AsWritten(_ context.Context, in history.Input) verdict.Verdict {
	b := in.Bounds
	guarantee := fmt.Sprintf("Within %s after a write, every list shows each field of the instance as it was written, "+
		"with overrides, filters and the protect threshold applied. %s", words.Bound(b.Sync), underFaults(b))
	return judgeChecks(in, verdict.Verdict{Property: verdict.AsWritten, Guarantee: guarantee}, concludeAsWritten)
}

var asWrittenChecks = listProperty{
	property: verdict.AsWritten, site: tolerance.AsWritten, persistent: true, judgesHealth: true,
	unit:     "listed instance",
	concerns: func(situation, *reader) bool { return true },
	names: func(s situation, found allowed.Mismatch) bool {
		unregistered := found&allowed.Lingering != 0 && !s.undone()
		lost := found&allowed.TooSoon != 0 && !s.mute
		return found&(allowed.Miswritten|allowed.Misjudged) != 0 || unregistered || lost
	},
	why: miswrittenText,
}

func concludeAsWritten(t *tally, _ *classes, _ history.Input, v verdict.Verdict) verdict.Verdict {
	switch {
	case t.Wrong > 0:
		return conclude.Violated(v, verdict.CauseWrongData, "lists contradict what was written, in %s",
			words.Counted(t.Wrong, "case"))
	case len(t.right) == 0:
		return conclude.Undecided(v, verdict.CauseNothingToJudge,
			"no instance was listed by a node that had to know it")
	}
	return conclude.Holds(v, "%s shown as written", words.Counted(len(t.right), "instance"))
}

// undone reports whether the listed instance is one whose deregistration a fault may have undone. That contradicts no
// value, so it is only a ghost.
func (s situation) undone() bool {
	earlier := allowed.States{Overrides: s.States.Overrides}
	earlier.Add(s.Instance.LossyRegistrations.Possible(s.List.WriteReading))
	return s.Instance.IsEphemeral && earlier.Explain(s.Entry)
}
