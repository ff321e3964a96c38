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

// AddExit adds a program's exit to Exits if a tolerance excuses it after some faults, and reports whether it has.
func (r *Result) AddExit(ctx context.Context, exit checker.Exit, faults []run.Injection) bool {
	excused := Result{Strikes: faults, Exits: []checker.Exit{exit}}.judgeExits(ctx).AsExpected()
	if excused && !slices.Contains(r.Exits, exit) {
		r.Exits = append(r.Exits, exit)
	}
	return excused
}

func (r Result) judgeExits(ctx context.Context) checker.Verdict {
	in := checker.Input{Run: run.Run{Machines: r.Machines}, Plan: run.Plan{Strikes: r.Strikes}}
	in.DataLoss.DuringFault = r.Exits
	in.History.Header.Nodes = in.Run.Nodes()
	checker.RecordTolerances(&in.Run, []checker.Tolerance{checker.ExitOnDiskFault, checker.ExitAfterDataLoss})
	return JudgeOne(ctx, in, checker.Running)
}

// Judge returns the verdicts on the histories, on the assertions of the programs, and on their excused exits.
//
// A history that shows too little makes checker.Exercised undecided. That does not apply if the test has failed anyway,
// did not complete, or made only the calls that were left after shrinking.
func (r Result) Judge(ctx context.Context) (verdicts []checker.Verdict) {
	if len(r.Assertions) > 0 {
		in := checker.Input{Plan: run.Plan{Strikes: r.Strikes}, Assertions: r.Assertions}
		checker.RecordTolerances(&in.Run, []checker.Tolerance{checker.FailedDiskCall})
		verdicts = append(verdicts, JudgeOne(ctx, in, checker.Asserted))
	}
	if len(r.Exits) > 0 {
		verdicts = append(verdicts, r.judgeExits(ctx))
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
