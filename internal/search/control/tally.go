package control

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/trace"
)

// Trial is a failing case on one build.
type Trial struct {
	On       *open.System
	Scenario scenarios.Scenario
	// Jobs is the number of concurrent runs.
	Jobs int
}

// Run runs the case with count seeds from first, and keeps no folders.
func (t Trial) Run(ctx context.Context, first uint64, count int) ([]runner.Result, error) {
	scratch, err := os.MkdirTemp("", "muster-control-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	var jobs []scenarios.Job
	for i := range uint64(count) {
		folder := run.Folder(filepath.Join(scratch, strconv.FormatUint(i, 10)))
		jobs = append(jobs, scenarios.Job{Scenario: t.Scenario, Seed: first + i, Folder: folder})
	}
	batch := runner.Runner{System: t.On, Options: simulated.Options{Trace: trace.None}, Jobs: t.Jobs}
	results, err := batch.All(ctx, jobs)
	for _, result := range results {
		err = cmp.Or(err, result.Err)
	}
	return results, cmp.Or(ctx.Err(), err)
}

// Failure is the check that a run has failed.
type Failure struct {
	// Property is "" if the clients exited.
	Property verdict.Property
	// Known is set if the violation is a known failure. Otherwise a run with only known failures passes.
	Known bool
}

// Tally counts the runs of one build by their result.
type Tally struct {
	// Same counts the runs that failed like the one that was found, and Otherwise the other failing runs.
	Same, Otherwise, Undecided, Passed int
}

// Add counts further runs.
func (t *Tally) Add(failed Failure, results ...runner.Result) {
	for _, result := range results {
		failures := map[verdict.Property]bool{}
		for _, v := range result.Verdicts {
			counts := !v.Known && v.Expected != verdict.Violated
			if v.Property == failed.Property {
				counts = !v.Known || failed.Known
			}
			if v.Outcome == verdict.Violated && counts {
				failures[v.Property] = true
			}
		}
		ending := result.Run.Ending().Kind
		if ending == run.Exited && !failures[verdict.Running] && !verdict.EndedByKnown(result.Run, result.Verdicts) {
			failures[""] = true
		}
		switch v, _ := result.Verdict(failed.Property); {
		case failures[failed.Property]:
			t.Same++
		case len(failures) > 0:
			t.Otherwise++
		case ending != run.Completed || v.Outcome == verdict.Undecided:
			t.Undecided++
		default:
			t.Passed++
		}
	}
}

// Runs returns the number of counted runs.
func (t Tally) Runs() int { return t.Same + t.Otherwise + t.Undecided + t.Passed }

// String lists the counts, such as "2 failed in the same way, 4 passed".
func (t Tally) String() string {
	parts := append([]string{fmt.Sprintf("%d failed in the same way", t.Same)}, t.inconclusive("in another way")...)
	return strings.Join(append(parts, fmt.Sprintf("%d passed", t.Passed)), ", ")
}

// inconclusive lists the counts of the runs that neither passed nor failed in the same way.
func (t Tally) inconclusive(otherwise string) (parts []string) {
	if t.Otherwise > 0 {
		parts = append(parts, fmt.Sprintf("%d %s", t.Otherwise, otherwise))
	}
	if t.Undecided > 0 {
		parts = append(parts, fmt.Sprintf("%d undecided", t.Undecided))
	}
	return parts
}
