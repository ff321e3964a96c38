package conclude

import (
	"fmt"
	"regexp"

	"muster/checker/verdict"
)

// About sets the Subject of a verdict.
func About(v verdict.Verdict, subject string) verdict.Verdict {
	v.Subject = subject
	return v
}

// MaxEvidence is how many pieces of evidence a verdict carries at most, once its incidents are complete.
const MaxEvidence = 10

// Holds concludes that a property holds, with a formatted reason.
func Holds(v verdict.Verdict, reason string, arguments ...any) verdict.Verdict {
	return concluded(v, verdict.Holds, "", reason, arguments...)
}

// Violated concludes that a property is violated.
func Violated(v verdict.Verdict, cause verdict.Cause, reason string, arguments ...any) verdict.Verdict {
	return concluded(v, verdict.Violated, cause, reason, arguments...)
}

// Undecided concludes that the run cannot decide a property.
func Undecided(v verdict.Verdict, cause verdict.Cause, reason string, arguments ...any) verdict.Verdict {
	return concluded(v, verdict.Undecided, cause, reason, arguments...)
}

// verbs matches fmt verbs.
var verbs = regexp.MustCompile(`%[-+# 0-9.]*[a-zA-Z]`)

func concluded(
	v verdict.Verdict, outcome verdict.Outcome, cause verdict.Cause, reason string, arguments ...any,
) verdict.Verdict {
	v.Outcome, v.Reason, v.Wording = outcome, fmt.Sprintf(reason, arguments...), verbs.ReplaceAllString(reason, "…")
	v.Cause = cause

	return v
}
