package explore

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"muster/checker"
	"muster/internal/base/verdict"
	"muster/internal/base/words"
	"muster/internal/harness/control"
	"muster/internal/harness/runner"
	"muster/internal/system/open"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/explore"
	"muster/scenarios/simulated"
	"muster/sim/trace"
)

// Another program changes the whole schedule of a run, so one passing run on muster's node says little. The control
// runs a case with controlSeeds seeds on both nodes. The first seed was chosen because it fails, and is weak evidence.
// If the nodes were equally good, the chance that 4 of the other 5 fail on one and all 6 pass on the other is below
// 1 %.
const (
	controlSeeds   = 6
	failsRegularly = 5
)

// controlNote says what the control shows about a failing case, or why it shows nothing. It returns "" if there is no
// control. found is the result of the failing run.
func (r *report) controlNote(ctx context.Context, finding explore.Finding, found runner.Result) (note string) {
	var err error
	if len(r.saved) == 0 && len(r.Spec.Defects) == 0 { // a defect would fail on the control too
		log := io.Discard // a long build would fill the lines that the find needs
		if r.status.Overwrites() || r.Verbose {
			log = r.Stderr
		}
		r.control, err = control.Open(ctx, r.on, log)
	}
	if r.control != nil {
		note, err = r.compareWithControl(ctx, finding, found)
	}
	switch {
	case err == nil:
		return note
	case ctx.Err() != nil:
		return ""
	}
	return "There is no control: " + words.Elided(err.Error(), maxControlError)
}

// maxControlError limits the characters of an error in a note, so that it does not displace the failure.
const maxControlError = 200

// compareWithControl repeats a failing case on the control, and describes the result.
func (r *report) compareWithControl(ctx context.Context, finding explore.Finding, found runner.Result) (string, error) {
	scenario, property := found.Job.Scenario, finding.Failure.Property
	first, last := finding.Seed, finding.Seed+controlSeeds-1
	if r.control.IsLastCommit { // its run is the same until an edit has an effect
		last = first
	}
	adapted := r.control.Adapt(ctx, scenario, found.Job.Folder)
	results, err := r.runSeeds(ctx, r.control.System, adapted, first, last)
	if err != nil {
		return "", fmt.Errorf("repeating the run on %s: %w", r.control.Name, err)
	}
	if flag, err := control.RefusedFlag(ctx, r.control.System, adapted, results[0].Run); flag != "" || err != nil {
		return fmt.Sprintf("There is no control: %s does not accept the flag %s.", r.control.Name, flag), err
	}
	if r.control.IsLastCommit {
		return describeLastCommit(tallyOf(property, results)), nil
	}
	other, err := r.runSeeds(ctx, r.on, scenario, first+1, last)
	return describeOwnNode(tallyOf(property, append(other, found)), tallyOf(property, results)), err
}

// runSeeds runs a scenario with a range of seeds, and keeps no folders.
func (r *report) runSeeds(
	ctx context.Context, on *open.System, scenario scenarios.Scenario, first, last uint64,
) ([]runner.Result, error) {
	scratch, err := os.MkdirTemp("", "muster-explore-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	var jobs []scenarios.Job
	for seed := first; seed <= last; seed++ {
		folder := run.Folder(filepath.Join(scratch, strconv.FormatUint(seed, 10)))
		jobs = append(jobs, scenarios.Job{Scenario: scenario, Seed: seed, Folder: folder})
	}
	batch := runner.Runner{System: on, Options: simulated.Options{Trace: trace.None}, Jobs: r.Jobs}
	results, err := batch.All(ctx, jobs)
	for _, result := range results {
		err = cmp.Or(err, result.Err)
	}
	return results, cmp.Or(ctx.Err(), err)
}

// tally counts the control runs of one node by their result.
type tally struct {
	// same counts the runs that failed like the one that was found, and otherwise the other failing runs.
	same, otherwise, undecided, passed int
}

// tallyOf counts results. failed is the property that was found violated, or "" if the clients exited.
func tallyOf(failed checker.Property, results []runner.Result) (t tally) {
	for _, result := range results {
		failures := map[checker.Property]bool{}
		for _, v := range result.Verdicts {
			if v.Outcome == checker.Violated && !v.Known {
				failures[v.Property] = true
			}
		}
		ending := result.Run.Ending().Kind
		if ending == run.Exited && !failures[checker.Running] && !verdict.EndedByKnown(result.Run, result.Verdicts) {
			failures[""] = true
		}
		switch v, _ := result.Verdict(failed); {
		case failures[failed]:
			t.same++
		case len(failures) > 0:
			t.otherwise++
		case ending != run.Completed || v.Outcome == checker.Undecided:
			t.undecided++
		default:
			t.passed++
		}
	}
	return t
}

// String lists the counts, such as "2 failed in the same way, 4 passed".
func (t tally) String() string {
	parts := []string{fmt.Sprintf("%d failed in the same way", t.same)}
	if t.otherwise > 0 {
		parts = append(parts, fmt.Sprintf("%d in another way", t.otherwise))
	}
	if t.undecided > 0 {
		parts = append(parts, fmt.Sprintf("%d undecided", t.undecided))
	}
	return strings.Join(append(parts, fmt.Sprintf("%d passed", t.passed)), ", ")
}

// describeLastCommit describes the one run of the last commit.
func describeLastCommit(t tally) string {
	switch {
	case t.same > 0:
		return "Without your uncommitted edits, this run fails the same check."
	case t.otherwise > 0:
		return "Without your uncommitted edits, this run fails another check."
	case t.undecided > 0:
		return "Without your uncommitted edits, this run is undecided."
	}
	return "Without your uncommitted edits, this run passes."
}

// describeOwnNode gives the counts of both nodes, and what follows from them.
func describeOwnNode(other, own tally) string {
	conclusion := "That does not show whether the cause is in your node."
	switch {
	case own.same > 0:
		conclusion = "So the cause may be the case or the protocol."
	case own.passed == controlSeeds && other.same >= failsRegularly:
		conclusion = "So the cause is probably in your node."
	}
	return fmt.Sprintf("This case with %d seeds on your node: %s. On muster's own node: %s. %s", controlSeeds, other,
		own, conclusion)
}
