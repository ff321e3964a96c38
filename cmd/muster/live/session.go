// Package live implements muster live. A [Session] runs scenarios on processes that muster starts, or on a cluster that
// already runs. Package drill is the stage for faults on such a cluster.
package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"muster/checker/exit"
	"muster/cmd/muster/simulate"
	"muster/internal/runner"
	"muster/internal/runner/operated"
	"muster/internal/runner/runbook"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/runner/variation"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// Session is the runs of one command: each scenario with each seed.
type Session struct {
	// Spec has a running cluster in its Target. Addresses is that cluster as the user has written it, unless Spec is
	// from operated.WithTarget.
	Spec      source.Spec
	Addresses string
	Scenarios []scenarios.Scenario
	Axes      variation.Axes
	// Seed is the first of Seeds consecutive seeds.
	Seed  uint64
	Seeds int
	// Jobs is how many clusters muster runs at once. A running cluster gets one run at a time.
	Jobs int
	// Again repeats the finished runs of Axes.
	Again bool
	// Out is the folder in which the run folders are created.
	Out string

	// Commands, if not nil, injects the faults into a running cluster. AllowsFaults is the consent to that.
	Commands     *runbook.File
	AllowsFaults bool
	// Watches is set for a watch, which is a single run. For is how long its load lasts unless it is interrupted; 0
	// means drill.MaxWatch.
	Watches bool
	For     time.Duration
	// Hurry, once closed, ends the wait for a running cluster to settle.
	Hurry <-chan struct{}

	// Stdout gets the results, and Stderr the progress.
	Stdout, Stderr io.Writer
	// Verbose is as in simulate.Batch.
	Verbose bool

	// Run sets chosen to all Scenarios, and notRun to those that it then leaves out.
	chosen []scenarios.Scenario
	notRun []run.Omission
}

// nothingToRun returns the error of a session that has left out all its scenarios.
func nothingToRun(notRun []run.Omission) error {
	return cmp.Or(exit.ForGaps(notRun),
		fmt.Errorf("none of these scenarios can run on that cluster; for example, %s", notRun[0].Why))
}

// isOperated reports whether the session tests the failover of a running cluster.
func (s Session) isOperated() bool { return s.Watches || s.Commands != nil }

func (s Session) cluster() operated.Cluster {
	return operated.Cluster{Spec: s.Spec, Commands: s.Commands, AllowsFaults: s.AllowsFaults, Watches: s.Watches}
}

func (s Session) seeds() (seeds []uint64) {
	for i := range uint64(s.Seeds) {
		seeds = append(seeds, s.Seed+i)
	}
	return seeds
}

// check returns an error if a scenario of an operated session cannot run. It contacts nothing and runs nothing.
func (s Session) check() error {
	if s.Commands != nil && !slices.ContainsFunc(s.Scenarios, operated.HasFaults) {
		return fmt.Errorf("%s has no faults, so it needs no --commands; try leader-killed or node-paused",
			s.Scenarios[0].Name)
	}
	var refused []error
	for _, scenario := range s.Scenarios {
		_, err := s.cluster().Fit(scenario, s.seeds()...)
		refused = append(refused, err)
	}
	return errors.Join(refused...)
}

// Run makes the runs, judges them and prints the verdicts. Its error carries the exit code. It contacts a running
// cluster only if all scenarios may run there, apart from those that lack consent; see operated.Cluster.Select.
//
// When ctx ends, a watch stops its load, waits for the cluster to settle, and is judged. Any other run is abandoned.
// Whichever way it ends, its faults are undone.
func (s Session) Run(ctx context.Context) (err error) {
	s.chosen = s.Scenarios
	needsConsent := s.Addresses != "" || s.Commands != nil
	if needsConsent && !s.Watches {
		selected := s.cluster().Select(s.Scenarios, s.seeds(), "--")
		s.Scenarios = selected.Scenarios
		s.notRun = source.NewRequest(s.chosen, selected.NotRun...).WithGaps(selected.NotRun)
		defer fmt.Fprint(s.Stdout, selected.Notice) // last, so that nobody takes the verdicts for those of the faults
		if len(s.Scenarios) == 0 {
			simulate.RecordWithoutRuns(ctx, s.Out, s.notRun)
			return nothingToRun(s.notRun)
		}
		for _, line := range reports.OmissionLines(s.notRun) {
			fmt.Fprintln(s.Stderr, line)
		}
	}
	if !s.AllowsFaults {
		s.Commands = nil
	}
	var journal *runbook.Journal
	if s.isOperated() {
		s.Spec = s.cluster().Operated()
		if err := s.check(); err != nil {
			return simulate.MarkUnstarted(ctx, s.Out, s.chosen, err)
		}
	}
	if s.Commands != nil {
		if journal, err = runbook.NewJournal(operated.Hosts(s.Spec.Target)); err != nil {
			return err
		}
		defer func() {
			if failed := journal.Close(); failed != nil {
				err = errors.Join(err, failed)
			}
		}()
	}
	if !s.Watches { // a watch expects whatever others do to the cluster
		release, err := operated.Runs.Await(ctx, s.Spec.Target, s.Stderr)
		if err != nil {
			return err
		}
		defer release()
	}
	if s.Spec, err = s.contact(ctx); err != nil {
		return simulate.MarkUnstarted(ctx, s.Out, s.chosen, err)
	}
	if s.isOperated() {
		return s.operate(ctx, journal)
	}
	on, chosen, err := s.Axes.Prepare(ctx, s.Spec, s.Scenarios, s.Stderr)
	if err != nil {
		return simulate.MarkUnstarted(ctx, s.Out, s.chosen, err)
	}
	b := s.batch(on)
	b.Resume = s.Axes.Combinations() > 1 && !s.Again // any other live run is always made again
	return b.Report(ctx, s.Out, s.jobs(on, chosen))
}

// contact returns the spec with what the cluster at Addresses offers.
func (s Session) contact(ctx context.Context) (source.Spec, error) {
	if s.Addresses == "" {
		return s.Spec, nil
	}
	varied, err := s.Axes.Expand(s.Spec, s.Scenarios, io.Discard)
	if err != nil {
		return s.Spec, err
	}
	return operated.WithTarget(ctx, s.Spec, s.Addresses, varied...)
}

func (s Session) jobs(on *open.System, fitted []scenarios.Scenario) (jobs []scenarios.Job) {
	for _, scenario := range fitted {
		for _, seed := range s.seeds() {
			jobs = append(jobs, on.Job(s.Out, scenario, seed))
		}
	}
	return jobs
}

func (s Session) batch(on *open.System) simulate.Batch {
	on.Chosen = s.chosen
	on.NotRun = append(on.NotRun, s.notRun...)
	b := simulate.Batch{
		Runner: runner.Runner{System: on, Jobs: s.Jobs}, Verbose: s.Verbose, Stdout: s.Stdout, Stderr: s.Stderr,
		InGroups: on.Timers.Restart > 0, // a slow start would disturb another cluster's run
	}
	if !on.Can.StartNodes && s.Jobs > 1 {
		fmt.Fprintln(s.Stderr, "--jobs has no effect: a target gets one run at a time")
		b.Runner.Jobs = 1
	}
	return b
}
