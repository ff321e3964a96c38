package scenarios

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"muster/model/run"
)

// Injector injects faults one by one into a stage that has no scenario, and keeps their records as a [Play] does. A
// role may also be the name of a machine. The stage's owner lets time pass, and may change the machines itself.
type Injector struct{ play Play }

// NewInjector returns an injector whose random choices depend on seed.
func NewInjector(stage Stage, seed uint64) *Injector {
	recorder := &Recorder{cast: newCast(nil, seeding{seed: seed})}
	return &Injector{Play{stage: stage, recorder: recorder, run: run.Run{Options: map[string]string{}}}}
}

// Inject injects a fault now and returns its record. nodes and clients name all machines. It returns an error if the
// fault is invalid, its roles cannot be resolved, or the stage fails.
func (in *Injector) Inject(ctx context.Context, fault Fault, nodes, clients []string) (run.Injection, error) {
	p, c := &in.play, in.play.recorder.cast
	c.nodes, c.workloads, c.named = nodes, clients, slices.Concat(nodes, clients)
	if err := fault.validate(len(nodes), 0, c.named...); err != nil {
		return run.Injection{}, err
	}
	if err := p.inject(ctx, len(p.plan.Strikes)+1, fault); err != nil {
		return run.Injection{}, err
	}
	record := p.plan.Strikes[len(p.plan.Strikes)-1]
	if record.Skipped != "" {
		return record, errors.New(record.Text + ": " + record.Skipped)
	}
	return record, nil
}

// Note adds the record of an instantaneous fault that the caller injects itself. It returns the number under which the
// stage is asked for its evidence.
func (in *Injector) Note(record run.Injection) int {
	in.play.plan.Strikes = append(in.play.plan.Strikes, record)
	return len(in.play.plan.Strikes)
}

// Toggle switches the intermittent cuts that are due. It returns when to call it again, or false if there is no such
// cut.
func (in *Injector) Toggle(ctx context.Context) (next time.Duration, ok bool, err error) {
	err = in.play.toggle(ctx)
	next = in.play.nextToggle()
	return next, next != math.MaxInt64, err
}

// Strikes returns the records of all faults, with their evidence so far.
func (in *Injector) Strikes() []run.Injection {
	in.play.gatherOpen()
	return in.play.Strikes()
}
