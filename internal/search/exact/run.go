package exact

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"muster/checker"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/trace"
)

// Run is what an exact comparison needs of a run. It can be stored as JSON.
type Run struct {
	History     model.History
	Fingerprint trace.Fingerprint
	Delays      []run.Delay
	// Slowed is when a fault first slowed a processor, or nil.
	Slowed *time.Duration
}

// Made is a judged run without a folder.
type Made struct {
	runner.Result
	Input checker.Input
	Exact Run
	Hits  []sim.Hit
}

// Make makes a run and judges it. An error means a problem on the host, not a failed run.
func Make(ctx context.Context, programs *simulated.Programs, s scenarios.Scenario, seed uint64) (m Made, _ error) {
	stage := simulated.New(programs, simulated.Options{Trace: trace.None})
	running, err := execution.BeginJob(ctx, stage, scenarios.Job{Scenario: s, Seed: seed, Folder: execution.NoFolder})
	if err != nil {
		return m, err
	}
	m.Result, m.Input = runner.Conclude(ctx, running)
	if err := cmp.Or(ctx.Err(), m.Err); err != nil {
		return m, err
	}
	m.Hits = stage.Hits()
	m.Exact = Run{History: m.Input.History, Fingerprint: stage.World().Fingerprint(), Delays: m.Input.Delays}
	m.Exact.History.Header.End = m.Run.Lasted
	faults := m.Input.Plan.Injections
	if slow := slices.IndexFunc(faults, func(f run.Injection) bool { return f.Kind == run.KindSlowCPU }); slow >= 0 {
		m.Exact.Slowed = &faults[slow].At
	}
	return m, nil
}

// partly begins a run in memory, lets drive advance it, and discards it.
func partly(
	ctx context.Context, programs *simulated.Programs, s scenarios.Scenario, seed uint64,
	drive func(*execution.Execution, *sim.World) error,
) error {
	stage := simulated.New(programs, simulated.Options{Trace: trace.None})
	running, err := execution.BeginJob(ctx, stage, scenarios.Job{Scenario: s, Seed: seed, Folder: execution.NoFolder})
	if err == nil {
		err = errors.Join(drive(running, stage.World()), running.Abandon())
	}
	return cmp.Or(ctx.Err(), errors.Join(err, stage.Close()))
}
