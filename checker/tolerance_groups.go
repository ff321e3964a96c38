package checker

import (
	"context"
	"fmt"
	"slices"

	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
	"muster/model/words"
)

// Some tolerances change the groups or the bounds themselves, and with them every property. So what they excuse is
// counted by judging the run again without them.

// stricter returns an input without each of the tolerances that have changed the groups or the bounds.
func stricter(in history.Input) (all []history.Input) {
	for _, name := range slices.Concat(reach.Of(in).AppliedTolerances, in.MovingBounds()) {
		all = append(all, without(in, name))
	}
	return all
}

func without(in history.Input, names ...verdict.Tolerance) history.Input {
	in = in.Without(names...)
	reach.Of(in) // marks the gaps in the views before a checker copies them
	return in
}

// ignoreGroups are the expensive properties that no fault weakens.
var ignoreGroups = []verdict.Property{verdict.Linearizable, verdict.LocalReads, verdict.KeysLinearizable}

// checkCounting runs a checker, and counts as excused what it would have found in the stricter inputs.
func checkCounting(ctx context.Context, checker guarantee, in history.Input, strict []history.Input) verdict.Verdict {
	if s := in.Scenario(); slices.Contains(s.Granted.Except, checker.property) {
		isListed := func(name verdict.Tolerance) bool { return slices.Contains(s.Tolerances, name) }
		in = without(in, slices.DeleteFunc(slices.Clone(s.Granted.Tolerances), isListed)...)
		strict = stricter(in)
	}
	v := checkSafely(ctx, checker, in)
	if v.Outcome == verdict.Violated || slices.Contains(ignoreGroups, v.Property) {
		return v
	}
	for _, in := range strict {
		if found := checkSafely(ctx, checker, in); found.Outcome == verdict.Violated {
			v = withExcused(v, in.Withheld[len(in.Withheld)-1], found.Evidence)
		}
	}
	return v
}

// withExcused adds to a verdict the cases that fail without a tolerance, less those that its rules have counted.
func withExcused(v verdict.Verdict, name verdict.Tolerance, failed []verdict.Evidence) verdict.Verdict {
	at := slices.IndexFunc(v.Excused, func(e verdict.Excuse) bool { return e.Tolerance == name })
	cases := len(failed)
	if at >= 0 {
		cases -= v.Excused[at].Lists
	}
	if cases <= 0 {
		return v
	}
	if at < 0 {
		at = len(v.Excused)
		v.Excused = append(v.Excused, verdict.Excuse{Tolerance: name, First: failed[0]})
	}
	for _, e := range failed {
		v.Cases = append(v.Cases, verdict.Case{Evidence: e, From: e.T, To: e.T, Tolerance: name})
	}
	v.Excused[at].Count += cases
	v.Excused[at].Lists += cases
	counted := words.Counted(cases, "case")
	if len(failed) == conclude.MaxEvidence {
		counted = "at least " + counted
	}
	v.Reason += fmt.Sprintf("; %s allowed: %s", counted, name)
	return v
}
