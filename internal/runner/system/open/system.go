// Package open fetches, builds and checks the programs of a system, and provides a stage for each run. [Prepare] leads
// from a command's flags and scenarios to a system that is ready to run them.
package open

import (
	"cmp"
	"context"
	"io"

	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/internal/runner/system/source"
	"muster/model/run"
	"muster/scenarios"
)

// System is a system whose programs are built. It is safe for concurrent use.
type System struct {
	source.Resolved
	// NewStage returns the stage for one run. Live stages ignore the options.
	NewStage func(simulated.Options) execution.Stage
	// Made reports whether this build would repeat a finished run if it ran the job. It is nil if that cannot be known.
	Made func(context.Context, run.Run, scenarios.Job, simulated.Options) bool
	// Programs are the guests of a simulated system, and nil for a live one.
	Programs *simulated.Programs
	// Workload is the path of the clients' program, for a live system.
	Workload string
	// Chosen holds the scenarios that the user has chosen, and NotRun names those that Prepare has skipped.
	Chosen []scenarios.Scenario
	NotRun []run.Omission
	// Refused holds the scenarios of NotRun that need a flag which the node refuses.
	Refused []scenarios.Scenario

	// omitted holds what Prepare removed from each scenario, by its name and varied values.
	omitted map[string][]run.Omission
	// modules are the guests that are not muster's own.
	modules modules
	// edits caches the result of Edited. It is nil for a live system.
	edits *edits
}

// Omitted returns what Prepare has removed from a scenario.
func (s *System) Omitted(scenario scenarios.Scenario) []run.Omission {
	return s.omitted[scenario.Varied.Title(scenario.Name)]
}

// Job is like source.Spec.Job, for a scenario from Prepare. The run records what was removed from the scenario.
func (s *System) Job(out string, scenario scenarios.Scenario, seed uint64) scenarios.Job {
	j := s.Spec.Job(out, scenario, seed)
	j.Omitted = s.Omitted(scenario)
	return j
}

// New fetches and builds the programs of a spec. That takes about a second if they are cached, and minutes if not. It
// writes its progress to log. A system file must also pass a short check of each call.
func New(ctx context.Context, spec source.Spec, log io.Writer) (*System, error) {
	resolved, err := spec.Resolve()
	if err != nil {
		return nil, err
	}
	return Build(ctx, resolved, log)
}

// Build is New for a resolved spec. Real nodes can take the upgrades and the clock faults of the chosen scenarios.
func Build(
	ctx context.Context, spec source.Resolved, log io.Writer, chosen ...scenarios.Scenario,
) (s *System, err error) {
	if !spec.Placement.IsSimulated() {
		s, err = openLive(ctx, spec, chosen, log)
	} else if s, err = openSimulated(ctx, spec, log); err == nil {
		err = s.addApplications(ctx, log)
	}
	isUntried := spec.Server.Is(system.KindFile) && !spec.Tried
	if err == nil && isUntried && spec.Can.StartNodes { // Prepare tries a running cluster, once that is safe
		err = s.try(ctx, log)
	}
	return s, err
}

// Source says which sources a simulated third-party server was built from, such as "etcd@3.6.16". It is empty for
// muster's node.
func (s *System) Source() string {
	if shims := cmp.Or(s.modules.server.Shims, s.modules.node.Shims); shims != "" {
		return s.Server.Source + ", with your shims " + shims
	}
	return s.Server.Source
}
