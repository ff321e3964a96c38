package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/findings"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/trace"
)

// attempt is one run of a search.
type attempt struct {
	seed   uint64
	folder run.Folder
	cost   time.Duration
	// verdict of the property that the bug breaks; of a hunt, the worst.
	verdict checker.Verdict
	// found: the verdict shows what is searched for.
	found bool
	// interrupted is why the run did not come to its end.
	interrupted error
}

func (a attempt) red() bool { return a.verdict.Outcome == checker.Violated }

// make makes and judges the run. That it was cut short is no error, unless whoever asked for it has stopped it.
func (a *attempt) make(
	ctx context.Context, programs *simulated.Programs, finding findings.Finding, build findings.Build,
) error {
	stage := simulated.New(programs, simulated.Options{Trace: trace.Normal})
	r, err := drive(ctx, stage, scenarios.Job{Scenario: finding.On(build), Seed: a.seed, Folder: a.folder})
	if err != nil && (ctx.Err() != nil || r.Interrupted == "") {
		return err
	}
	a.interrupted, a.cost = err, r.Cost.CPU
	verdicts, _, err := checker.JudgeFolder(ctx, a.folder)
	worse := []checker.Outcome{checker.Holds, checker.Undecided, checker.Violated}
	for _, v := range verdicts {
		if v.Property != checker.Exercised && slices.Index(worse, v.Outcome) > slices.Index(worse, a.verdict.Outcome) {
			a.verdict = v
		}
	}
	a.found = finding.Shows(a.verdict)
	return err
}

// describe returns in a few words how a run ended.
func (a attempt) describe() string {
	switch {
	case a.found:
		return fmt.Sprintf("%s violated", a.verdict.Property)
	case a.interrupted != nil:
		return "ended early: " + strings.SplitN(a.interrupted.Error(), "\n", 2)[0]
	case a.red():
		return fmt.Sprintf("%s violated in another way: %s", a.verdict.Property, a.verdict.Reason)
	case a.verdict.Outcome == checker.Holds:
		return "nothing lost"
	}
	return a.verdict.String()
}

// costOf returns the processor time of runs.
func costOf(attempts []attempt) (cost time.Duration) {
	for _, a := range attempts {
		cost += a.cost
	}
	return cost
}

// countOf returns how many runs had an outcome.
func countOf(attempts []attempt, outcome checker.Outcome) (count int) {
	for _, a := range attempts {
		if a.verdict.Outcome == outcome {
			count++
		}
	}
	return count
}

// effortOf returns "seeds 1 to 40, 2 undecided, 3.5 CPU minutes".
func effortOf(attempts []attempt) string {
	return fmt.Sprintf("seeds %d to %d, %d undecided, %.1f CPU minutes", attempts[0].seed,
		attempts[len(attempts)-1].seed, countOf(attempts, checker.Undecided), costOf(attempts).Minutes())
}
