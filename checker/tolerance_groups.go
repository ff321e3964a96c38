package checker

import (
	"context"
	"fmt"
	"slices"

	"muster/checker/internal/conclude"
	"muster/checker/internal/history"
	"muster/checker/internal/reach"
	"muster/internal/base/words"
)

// Some tolerances change the groups or the bounds themselves, and with them every property. So what they excuse is
// counted by judging the run again without them.

// stricter returns an input without each of the tolerances that have changed the groups or the bounds.
func stricter(in history.Input) (all []history.Input) {
	for _, name := range slices.Concat(reach.Of(in).Tolerated, in.MovingBounds()) {
		strict := in.Without(name)
		reach.Of(strict)
		all = append(all, strict)
	}
	return all
}

// ignoreGroups are the expensive properties that no fault weakens.
var ignoreGroups = []Property{Linearizable, LocalReads, KeysLinearizable}

// checkCounting runs a checker, and counts what it would have found in the stricter inputs.
func checkCounting(ctx context.Context, checker guarantee, in history.Input, strict []history.Input) Verdict {
	if slices.Contains(in.Scenario().Granted.Except, checker.property) {
		in = in.Ungranted()
		reach.Of(in)
		strict = stricter(in)
	}
	return withExcusedByGroups(ctx, checkSafely(ctx, checker, in), checker, strict)
}

// withExcusedByGroups adds to a verdict the cases in which a stricter input violates its property.
func withExcusedByGroups(ctx context.Context, v Verdict, checker guarantee, stricter []history.Input) Verdict {
	if v.Outcome == Violated || slices.Contains(ignoreGroups, v.Property) {
		return v
	}
	for _, in := range stricter {
		strict := checkSafely(ctx, checker, in)
		if strict.Outcome != Violated || len(strict.Evidence) == 0 {
			continue
		}
		at := slices.IndexFunc(v.Excused, func(e Excuse) bool { return e.Tolerance == in.Withheld })
		if at < 0 {
			at, v.Excused = len(v.Excused), append(v.Excused, Excuse{Tolerance: in.Withheld, First: strict.Evidence[0]})
		}
		cases := len(strict.Evidence)
		v.Excused[at].Count += cases
		v.Excused[at].Lists += cases
		counted := words.Counted(cases, "case")
		if cases == conclude.MaxEvidence {
			counted = "at least " + counted
		}
		v.Reason += fmt.Sprintf("; %s excused: %s", counted, in.Withheld)
	}
	return v
}
