package find

import (
	"context"
	"fmt"
	"slices"

	"muster/checker/verdict"
	"muster/internal/runner/findings"
	"muster/internal/runner/runs"
	"muster/internal/runner/system/open"
	"muster/model/run"
	"muster/scenarios"
)

// withoutPreemption names the control of a bug that needs a goroutine switch: the affected build, without the
// scheduling faults.
func withoutPreemption(bug findings.Finding) string { return bug.Has.String() + " without preemption" }

func schedules(step scenarios.Step) bool { return step.Fault.Kind.Family() == run.SchedulingFamily }

// preempts reports whether the scenario delays goroutines.
func (f Finder) preempts() bool { return slices.ContainsFunc(f.Scenario.Plan, schedules) }

// job returns the job of a seed.
func (f Finder) job(seed uint64) scenarios.Job {
	job := f.Spec.Job(f.Out, f.Scenario, seed)
	s := &job.Scenario
	if f.unpreempted {
		s.Plan = slices.DeleteFunc(slices.Clone(s.Plan), schedules)
		s.Expect = s.Expect.With(scenarios.Expect{f.finding().Property: verdict.Holds})
		job.Folder = runs.Folder(f.Out, seed, s.Name, "unpreempted")
	}
	return job
}

// controlUnpreempted runs a number of seeds without preemption, and keeps the folders.
func (f Finder) controlUnpreempted(ctx context.Context, on *open.System, seeds int) ([]attempt, error) {
	f.unpreempted = true
	fmt.Fprintln(f.Stdout, withoutPreemption(f.finding()))
	return f.first(ctx, on, seeds)
}

// confirmSwitch checks that seeds pass without preemption. The last seed is the one that showed the bug.
func (f Finder) confirmSwitch(ctx context.Context, on *open.System, seeds int) error {
	attempts, err := f.controlUnpreempted(ctx, on, seeds)
	if err != nil {
		return err
	}
	return f.conclude(ctx, withoutPreemption(f.finding()), attempts)
}
