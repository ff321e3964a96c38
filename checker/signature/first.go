package signature

import (
	"cmp"
	"slices"

	"muster/checker/verdict"
	"muster/model/run"
)

// Violations returns a run's violations in the order in which they were first seen. The first identifies the run's
// failure, since the others are often its consequences. At equal times the verdicts keep their order.
//
// A verdict with several subjects, such as the rules that watches broke, gives one violation for each that its evidence
// names.
func Violations(r run.Run, verdicts []verdict.Verdict) (violations []verdict.Verdict) {
	for _, v := range verdicts {
		if v.Outcome == verdict.Violated {
			violations = append(violations, bySubject(v)...)
		}
	}
	slices.SortStableFunc(violations, func(a, b verdict.Verdict) int {
		one, _ := FirstEvidence(r, a)
		other, _ := FirstEvidence(r, b)
		return cmp.Compare(one, other)
	})
	return violations
}

// bySubject splits a verdict by the subjects of its evidence.
func bySubject(v verdict.Verdict) (parts []verdict.Verdict) {
	if len(v.Evidence) == 0 {
		return []verdict.Verdict{v}
	}
	for _, e := range v.Evidence {
		subject := cmp.Or(e.Subject, v.Subject)
		at := slices.IndexFunc(parts, func(part verdict.Verdict) bool { return part.Subject == subject })
		if at < 0 {
			at, parts = len(parts), append(parts, v)
			parts[at].Subject, parts[at].Evidence = subject, nil
		}
		parts[at].Evidence = append(parts[at].Evidence, e)
	}
	return parts
}
