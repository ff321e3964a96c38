package simtestcore

import (
	"context"
	"slices"

	"muster/checker"
	"muster/model/run"
)

// LeastSuccesses returns how many operations of a history must succeed.
func (r Result) LeastSuccesses() int {
	if len(r.Actual.Load) == 0 {
		return 1
	}
	return 20
}

// JudgeOne returns the verdict on one property of package checker, which is expected to hold.
func JudgeOne(ctx context.Context, in checker.Input, property checker.Property) checker.Verdict {
	verdicts := checker.Judge(ctx, in, map[checker.Property]checker.Outcome{property: checker.Holds})
	return verdicts[slices.IndexFunc(verdicts, func(v checker.Verdict) bool { return v.Property == property })]
}

// Judge returns the verdicts on the histories, and on the assertions of the programs.
//
// A history that shows too little makes checker.Exercised undecided. That does not apply if the test has failed anyway,
// did not complete, or made only the calls that were left after shrinking.
func (r Result) Judge(ctx context.Context) (verdicts []checker.Verdict) {
	if len(r.Assertions) > 0 {
		in := checker.Input{Plan: run.Plan{Strikes: r.Strikes}, Assertions: r.Assertions}
		checker.RecordTolerances(&in.Run, []checker.Tolerance{checker.FailedDiskCall})
		verdicts = append(verdicts, JudgeOne(ctx, in, checker.Asserted))
	}
	for _, h := range r.Histories {
		verdicts = append(verdicts, h.Judge(ctx))
	}
	r.Verdicts = slices.Concat(r.Verdicts, verdicts)
	if r.Failed() || !r.Complete || r.FixedCalls {
		return verdicts
	}
	for _, h := range r.Histories {
		if lack := h.Lacks(r.LeastSuccesses()); lack != "" {
			verdicts = append(verdicts, checker.Verdict{
				Property: checker.Exercised, Outcome: checker.Undecided, Expected: checker.Holds,
				Guarantee: "Enough operations succeed for the history to mean something.",
				Reason:    "the history shows too little to pass: " + lack, Wording: "too little",
				Cause: checker.CauseNothingToJudge,
			})
		}
	}
	return verdicts
}
