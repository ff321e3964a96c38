package conclude

import (
	"fmt"

	"muster/checker/verdict"
)

// Doubt is why a verdict cannot be decided. The zero value means that nothing stands in the way.
type Doubt struct {
	cause  verdict.Cause
	reason string
}

// Doubtf returns a doubt with a formatted reason.
func Doubtf(cause verdict.Cause, reason string, arguments ...any) Doubt {
	return Doubt{cause, fmt.Sprintf(reason, arguments...)}
}

// Exists reports whether anything stands in the way.
func (d Doubt) Exists() bool { return d.cause != "" }

// UndecidedBy concludes a verdict with a doubt.
func UndecidedBy(v verdict.Verdict, d Doubt) verdict.Verdict {
	return Undecided(v, d.cause, "%s", d.reason)
}

// Without qualifies a concluded verdict with a doubt about a part of the run. A verdict that holds says what it could
// not check. For one that had nothing to judge, the doubt is the better reason. A node that should have answered and
// did not may hide anything, so that leaves a verdict undecided.
func Without(v verdict.Verdict, d Doubt) verdict.Verdict {
	switch {
	case !d.Exists() || v.Outcome == verdict.Violated:
	case v.Outcome == verdict.Undecided || d.cause == verdict.CauseUnobserved:
		return UndecidedBy(v, d)
	default:
		v.Reason, v.Unchecked = v.Reason+"; not checked: "+d.reason, d.reason
	}
	return v
}
