package checker

import (
	"context"
	"fmt"
	"slices"

	"muster/internal/base/words"
)

// Some tolerances change the groups themselves, and with them every property. So what they excuse is counted by judging
// the run again without them.

// tolerates reports whether the groups may apply a tolerance.
func (in Input) tolerates(tolerance Tolerance) bool {
	return tolerance != in.withheld && slices.Contains(TolerancesOf(in.Run), tolerance)
}

// stricter returns an input without each of the tolerances that have changed the groups.
func stricter(in Input) (all []Input) {
	if in.index.groups == nil { // no property has needed them so far
		return nil
	}
	for _, tolerance := range in.index.groups.tolerated {
		strict := in
		strict.index, strict.withheld = nil, tolerance
		all = append(all, strict.indexed())
	}
	return all
}

// ignoreGroups are the expensive properties that no fault weakens.
var ignoreGroups = []Property{Linearizable, LocalReads, KeysLinearizable}

// withExcusedByGroups adds to a verdict the cases in which a stricter input violates its property.
func (v Verdict) withExcusedByGroups(ctx context.Context, checker Checker, stricter []Input) Verdict {
	if v.Outcome == Violated || slices.Contains(ignoreGroups, v.Property) {
		return v
	}
	for _, in := range stricter {
		strict := checkSafely(ctx, checker, in)
		if strict.Outcome != Violated || len(strict.Evidence) == 0 {
			continue
		}
		at := slices.IndexFunc(v.Excused, func(e Excuse) bool { return e.Tolerance == in.withheld })
		if at < 0 {
			at, v.Excused = len(v.Excused), append(v.Excused, Excuse{Tolerance: in.withheld, First: strict.Evidence[0]})
		}
		cases := len(strict.Evidence)
		v.Excused[at].Count += cases
		v.Excused[at].Lists += cases
		counted := words.Counted(cases, "case")
		if cases == maximumEvidence {
			counted = "at least " + counted
		}
		v.Reason += fmt.Sprintf("; %s excused: %s", counted, in.withheld)
	}
	return v
}
