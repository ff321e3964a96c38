package simtestcore

import (
	"context"
	"slices"

	"muster/checker"
	"muster/checker/history"
	"muster/checker/verdict"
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
func JudgeOne(ctx context.Context, in checker.Input, property verdict.Property) verdict.Verdict {
	verdicts := checker.Judge(ctx, in, map[verdict.Property]verdict.Outcome{property: verdict.Holds})
	return verdicts[slices.IndexFunc(verdicts, func(v verdict.Verdict) bool { return v.Property == property })]
}

// AddExit adds a program's exit to Exits if a tolerance excuses it after some faults, and reports whether it has.
func (r *Result) AddExit(ctx context.Context, exit history.Exit, faults []run.Injection) bool {
	excused := Result{Injections: faults, Exits: []history.Exit{exit}}.judgeExits(ctx).AsExpected()
	if excused && !slices.Contains(r.Exits, exit) {
		r.Exits = append(r.Exits, exit)
	}
	return excused
}

func (r Result) judgeExits(ctx context.Context) verdict.Verdict {
	in := checker.Input{Run: run.Run{Machines: r.Machines}, Plan: run.Plan{Injections: r.Injections}}
	in.DataLoss.DuringFault = r.Exits
	in.History.Header.Nodes = in.Run.Nodes()
	history.RecordTolerances(&in.Run, []verdict.Tolerance{verdict.ExitOnDiskFault, verdict.ExitAfterDataLoss})
	return JudgeOne(ctx, in, verdict.Running)
}

// Judge returns the verdicts on the histories, on the assertions of the programs, and on their excused exits.
//
// A history that shows too little makes verdict.Exercised undecided. That does not apply if the test has failed anyway,
// did not complete, or made only the calls that were left after shrinking.
func (r Result) Judge(ctx context.Context) (verdicts []verdict.Verdict) {
	if len(r.Assertions) > 0 {
		in := checker.Input{Plan: run.Plan{Injections: r.Injections}, Assertions: r.Assertions}
		history.RecordTolerances(&in.Run, []verdict.Tolerance{verdict.FailedDiskCall})
		verdicts = append(verdicts, JudgeOne(ctx, in, verdict.Asserted))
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
			verdicts = append(verdicts, verdict.Verdict{
				Property: verdict.Exercised, Outcome: verdict.Undecided, Expected: verdict.Holds,
				Guarantee: "Enough operations succeed for the history to mean something.",
				Reason:    "the history shows too little to pass: " + lack, Wording: "too little",
				Cause: verdict.CauseNothingToJudge,
			})
		}
	}
	return verdicts
}
