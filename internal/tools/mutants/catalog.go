package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"muster/checker"
	"muster/internal/harness/runner"
	"muster/internal/tools/mutants/mutant"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/trace"
)

// catalog returns each scenario of the catalog in each of its profiles. A scenario with the default clients gets only
// its first profile, because these clients are expensive and the search also draws them. It leaves out upgrades, which
// need a second build.
func catalog() (all []scenarios.Scenario, _ error) {
	for _, scenario := range scenarios.Catalog() {
		if slices.Contains(scenario.Plan.Kinds(), run.KindUpgrade) {
			continue
		}
		profiles := scenario.Profiles
		if scenario.Load.EphemeralClients > 0 {
			profiles = profiles[:1]
		}
		for _, profile := range profiles {
			as, err := scenario.As(profile)
			if err != nil {
				return nil, err
			}
			all = append(all, as)
		}
	}
	return all, nil
}

// title returns a scenario's key in trial.Simulated.
func title(s scenarios.Scenario) string { return s.Name + " " + string(s.Profiles[0]) }

// scenariosLeft returns the scenarios that are still to be run, cheapest first. It leaves out a scenario if the mutant
// would change no value in it, or if it fails without the mutant.
func (a *attempt) scenariosLeft(all []scenarios.Scenario) []scenarios.Scenario {
	left := slices.DeleteFunc(slices.Clone(all), func(s scenarios.Scenario) bool {
		_, done := a.Simulated[title(s)]
		control := a.control.Simulated[title(s)]
		return done || a.name != mutant.Watch && (len(control.Failed) > 0 || !control.Printed[mutant.Changed+a.name])
	})
	slices.SortStableFunc(left, func(x, y scenarios.Scenario) int {
		return cmp.Compare(a.control.Simulated[title(x)].CPU, a.control.Simulated[title(y)].CPU)
	})
	return left
}

// simulate runs a scenario. It catches the mutant if a node exits, or a property is violated that should hold. An
// undecided verdict catches nothing.
func (a *attempt) simulate(ctx context.Context, scenario scenarios.Scenario) (err error) {
	name := title(scenario)
	scenario.Cluster = scenario.Cluster.With(mutant.Prefix + a.name)
	job := scenarios.Job{
		Scenario: scenario, Seed: a.seed, Folder: run.Folder(filepath.Join(a.trials.folder(a.name), "run")),
	}
	var judged runner.Result
	result := outcome{Printed: map[string]bool{}}
	result.CPU = a.measure(name, a.control.Simulated[name].CPU, &a.Catalog, func() {
		var execution *scenarios.Execution
		stage := simulated.New(a.programs, simulated.Options{Trace: trace.None})
		if execution, err = scenarios.Begin(ctx, stage, job.Scenario, job.Seed, job.Folder); err == nil {
			judged, _ = runner.Evaluate(ctx, job, runner.Finish(ctx, execution))
		}
	})
	if err = cmp.Or(ctx.Err(), err, judged.Err); err != nil {
		return fmt.Errorf("scenario %s: %w", name, err)
	}
	for _, node := range judged.Run.Nodes() {
		lines, err := job.Folder.ReadLogs(node)
		if err != nil {
			return err
		}
		for _, line := range lines {
			result.note(line.Text)
		}
	}
	for _, failure := range judged.Failures() {
		result.Failed = append(result.Failed, fmt.Sprintf("%s %s: %s", failure.Property, failure.Outcome, failure.Text))
		if a.Caught == "" && a.name != mutant.Watch && failure.Outcome == checker.Violated {
			a.Caught, a.Evidence = fmt.Sprintf("scenario %s: %s", name, failure.Property), failure.Text
		}
	}
	if a.name == mutant.Watch && len(result.Failed) > 0 {
		fmt.Fprintf(os.Stderr, "not used: %s fails without a mutant: %s\n", name, result.Failed[0])
	}
	if a.Simulated == nil {
		a.Simulated = map[string]outcome{}
	}
	a.Simulated[name] = result
	if a.Caught != "" {
		return nil // the run folder stays as evidence
	}
	return os.RemoveAll(string(job.Folder))
}
