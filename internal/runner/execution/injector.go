package execution

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"muster/checker/history"
	"muster/model/run"
	"muster/scenarios"
)

// Injector injects faults one by one into a stage that has no scenario, and keeps their records as an [Execution] does.
// A role may also be the name of a machine. The stage's owner lets time pass, and may change the machines itself.
type Injector struct{ execution Execution }

// NewInjector returns an injector whose random choices depend on seed.
func NewInjector(stage Stage, seed uint64) *Injector {
	recorder := &Recorder{roster: newRoster(nil, seeding{seed: seed})}
	return &Injector{Execution{
		bounds: history.Bounds{}.OrDefaults(),
		stage:  stage, recorder: recorder, run: run.Run{Options: map[string]string{}},
	}}
}

// Inject injects a fault now and returns its record. nodes and clients name all machines. It returns an error if the
// fault is invalid, its roles cannot be resolved, or the stage fails.
func (in *Injector) Inject(ctx context.Context, fault scenarios.Fault, nodes, clients []string) (run.Injection, error) {
	e, c := &in.execution, in.execution.recorder.roster
	c.nodes, c.workloads, c.named = nodes, clients, slices.Concat(nodes, clients)
	if err := fault.Validate(len(nodes), 0, c.named...); err != nil {
		return run.Injection{}, err
	}
	if err := e.inject(ctx, len(e.plan.Injections)+1, fault); err != nil {
		return run.Injection{}, err
	}
	record := e.plan.Injections[len(e.plan.Injections)-1]
	if record.Skipped != "" {
		return record, errors.New(record.Text + ": " + record.Skipped)
	}
	return record, nil
}

// Note adds the record of an instantaneous fault that the caller injects itself. It returns the number under which the
// stage is asked for its evidence.
func (in *Injector) Note(record run.Injection) int {
	in.execution.plan.Injections = append(in.execution.plan.Injections, record)
	return len(in.execution.plan.Injections)
}

// Toggle switches the intermittent cuts that are due. It returns when to call it again, or false if there is no such
// cut.
func (in *Injector) Toggle(ctx context.Context) (next time.Duration, ok bool, err error) {
	err = in.execution.toggle(ctx)
	next = in.execution.nextToggle()
	return next, next != math.MaxInt64, err
}

// Injections returns the records of all faults, with their evidence so far.
func (in *Injector) Injections() []run.Injection {
	in.execution.gatherOpen()
	return in.execution.Injections()
}
