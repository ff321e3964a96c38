package findings

import (
	"slices"
	"strings"

	"muster/checker/verdict"
)

// Shows reports whether a verdict is a violation with the bug's symptom.
func (f Finding) Shows(v verdict.Verdict) bool {
	switch {
	case v.Outcome != verdict.Violated || v.Property != f.Property:
		return false
	case f.matches != nil && v.Cause != "":
		return f.matches(v)
	}
	says := func(e verdict.Evidence) bool { return strings.Contains(e.Text+e.Stack, f.Symptom) }
	return strings.Contains(v.Reason, f.Symptom) || slices.ContainsFunc(v.Evidence, says)
}

// causedBy matches the verdicts that have one of the causes.
func causedBy(causes ...verdict.Cause) func(verdict.Verdict) bool {
	return func(v verdict.Verdict) bool { return slices.Contains(causes, v.Cause) }
}

// lostWrites matches writes that no node has: they are missing, their store is, or their revisions were used again.
var lostWrites = causedBy(verdict.CauseMissing, verdict.CauseWrongScope, verdict.CauseWrongRevision)

// breaks matches the verdicts on watches that broke a rule, named as in their subject: "reliable/skipped".
func breaks(rule string) func(verdict.Verdict) bool {
	return func(v verdict.Verdict) bool { return slices.Contains(strings.Split(v.Subject, ", "), rule) }
}
