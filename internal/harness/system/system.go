package system

import (
	"context"
	"io"

	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
)

// System is a Spec whose programs are built. It is safe for concurrent use.
type System struct {
	Spec Spec
	// NewStage returns the stage for one run. Live stages ignore the options.
	NewStage func(simulated.Options) scenarios.Stage
	// Made reports whether this build would repeat a finished run if it ran the job. It is nil if that cannot be known.
	Made func(context.Context, run.Run, scenarios.Job, simulated.Options) bool
	// Programs are the guests of a simulated system, and nil for a live one.
	Programs *simulated.Programs
	// NotRun names the scenarios that Prepare has skipped.
	NotRun []run.Omission
	// Refused holds the scenarios of NotRun that need a flag which the node refuses.
	Refused []scenarios.Scenario

	// omitted holds what Prepare removed from each scenario, by its name and varied values.
	omitted map[string][]run.Omission
	// modules are the guests that are not muster's own.
	modules modules
	// workload is the path of the clients' program, for a live system.
	workload string
	// edits caches the result of Edited. It is nil for a live system.
	edits *edits
}

// Omitted returns what Prepare has removed from a scenario.
func (s *System) Omitted(scenario scenarios.Scenario) []run.Omission {
	return s.omitted[scenario.Varied.Title(scenario.Name)]
}

// Job is like Spec.Job, for a scenario from Prepare. The run records what was removed from the scenario.
func (s *System) Job(out string, scenario scenarios.Scenario, seed uint64) scenarios.Job {
	j := s.Spec.Job(out, scenario, seed)
	j.Omitted = s.Omitted(scenario)
	return j
}

// Open fetches and builds the programs of a resolved spec. That takes about a second if they are cached, and minutes if
// not. It writes its progress to log. A system file must also pass a short check of each call.
func Open(ctx context.Context, spec Spec, log io.Writer) (*System, error) {
	return open(ctx, spec.withPackagesOf(spec.Applications), spec.Next != "", log)
}

// open is Open for scenarios that may upgrade nodes. Only live systems build the next version in advance.
func open(ctx context.Context, spec Spec, upgrades bool, log io.Writer) (system *System, err error) {
	if spec.Live {
		system, err = openLive(ctx, spec, upgrades, log)
	} else if system, err = openSimulated(ctx, spec, log); err == nil {
		err = system.addApplications(ctx, log)
	}
	if err == nil && spec.System != "" && !spec.tried {
		err = system.try(ctx, log)
	}
	return system, err
}
