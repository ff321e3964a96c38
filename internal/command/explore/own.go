package explore

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"muster/checker"
	"muster/internal/harness/runner"
	"muster/internal/harness/system"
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

// compareWithOwnNode runs a case that another node has failed with several seeds, on that node and on muster's own, and
// describes the results. found is the result of the failing run.
func (r *report) compareWithOwnNode(
	ctx context.Context, finding explore.Finding, found runner.Result,
) (_ string, err error) {
	if r.own == nil {
		if r.own, err = system.Open(ctx, system.Spec{}, r.Stderr); err != nil {
			return "", err
		}
	}
	first, last := finding.Seed, finding.Seed+controlSeeds-1
	other, err := r.runSeeds(ctx, r.on, finding.Scenario, first+1, last)
	if err != nil {
		return "", err
	}
	own, err := r.runSeeds(ctx, r.own, withoutSites(finding.Scenario), first, last)
	if err != nil {
		return "", err
	}
	property := finding.Failure.Property
	return fmt.Sprintf("The same case with the seeds %d to %d:\n%s", first, last,
		describeControl(first, tallyOf(property, append(other, found)), tallyOf(property, own))), nil
}

// withoutSites returns a scenario whose faults at call sites match any call of their kind. Another program lacks the
// sites, and would pass because the faults never occur.
func withoutSites(s scenarios.Scenario) scenarios.Scenario {
	s.Plan = slices.Clone(s.Plan)
	for i, step := range s.Plan {
		s.Plan[i].Fault.Call, _, _ = step.Fault.CallSite()
	}
	return s
}

// runSeeds runs a scenario with a range of seeds, and keeps no folders.
func (r *report) runSeeds(
	ctx context.Context, on *system.System, scenario scenarios.Scenario, first, last uint64,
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
	control := runner.Runner{System: on, Options: simulated.Options{Trace: trace.None}, Jobs: r.Jobs}
	results, err := control.All(ctx, jobs)
	for _, result := range results {
		err = cmp.Or(err, result.Err)
	}
	return results, cmp.Or(ctx.Err(), err)
}

// tally counts the control runs of one node by their result.
type tally struct {
	// same counts the runs that failed like the one that was found, and otherwise the other failing runs.
	same, otherwise, undecided, passed int
	// firstPassed is set if the run with the first seed passed.
	firstPassed bool
	// example describes the first failure.
	example string
}

// tallyOf counts results. failed is the property that was found violated, or "" if the clients exited.
func tallyOf(failed checker.Property, results []runner.Result) (t tally) {
	for i, result := range results {
		failures := map[checker.Property]bool{}
		for _, v := range result.Verdicts {
			if v.Outcome == checker.Violated {
				failures[v.Property] = true
				t.example = cmp.Or(t.example, fmt.Sprintf("%s is violated: %s", v.Property, v.Reason))
			}
		}
		ending := result.Run.Ending().Kind
		if ending == run.Exited && !failures[checker.Running] {
			failures[""], t.example = true, cmp.Or(t.example, result.Run.Interrupted)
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
			t.firstPassed = t.firstPassed || i == 0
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

// describeControl gives the counts of both nodes, and what follows from them. seed is that of the failing run.
func describeControl(seed uint64, other, own tally) string {
	conclusion := "These runs do not show whether the cause is in your node."
	switch {
	case own.same+own.otherwise > 0:
		conclusion = "muster's own node fails this case too, so the cause may be the case or the protocol: " +
			own.example
	case own.passed == controlSeeds && other.same >= failsRegularly:
		conclusion = "Only your node fails this case, so the cause is probably in your node."
	case own.firstPassed:
		conclusion = fmt.Sprintf("With the failure's own seed, %d, your node fails and muster's own node passes. "+
			"That is weak evidence, but look at your node first.", seed)
	}
	return fmt.Sprintf("  your node          %s\n  muster's own node  %s\n%s", other, own, conclusion)
}
