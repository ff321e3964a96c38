package checker

import (
	"context"
	"fmt"

	"muster/internal/base/words"
)

// asWritten judges whether lists show the values that were written:
//
//	register v1  [--]
//	register v2        [--]<- Sync ->|
//	n2 may list  v1    v1 or v2       v2, and never v3
func asWritten(_ context.Context, in runInput) Verdict {
	b := in.Bounds
	guarantee := fmt.Sprintf("Within %s after a write, every list shows each field of the instance as it was written, "+
		"with overrides, filters and the protect threshold applied. %s", words.Bound(b.Sync), underFaults(b))
	return judgeChecks(in, Verdict{Property: AsWritten, Guarantee: guarantee}, concludeAsWritten)
}

var asWrittenChecks = listProperty{
	property: AsWritten, persistent: true, judgesHealth: true, unit: "listed instance",
	concerns: func(situation, *reader) bool { return true },
	names: func(s situation, found mismatch) bool {
		unregistered := found&lingering != 0 && !s.undone()
		lost := found&tooSoon != 0 && !s.mute
		return found&(miswritten|misjudged) != 0 || unregistered || lost
	},
	why: miswrittenText,
}

func concludeAsWritten(t *tally, _ *classes, _ runInput, v Verdict) Verdict {
	switch {
	case t.Wrong > 0:
		return v.violated(CauseWrongData, "lists contradict what was written, in %s",
			words.Counted(t.Wrong, "case"))
	case len(t.right) == 0:
		return v.undecided(CauseNothingToJudge, "no instance was listed by a node that had to know it")
	}
	return v.holds("%s shown as written", words.Counted(len(t.right), "instance"))
}

// undone reports whether the listed instance is one whose deregistration a fault may have undone. That contradicts no
// value, so it is only a ghost.
func (s situation) undone() bool {
	earlier := states{overrides: s.allowed.overrides}
	earlier.add(s.lossy.possible(s.read))
	return s.ephemeral && earlier.explain(s.shown)
}
