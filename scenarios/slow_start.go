package scenarios

import (
	"cmp"
	"context"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model/run"
)

// NacosRestarts is the time that a scenario for Cluster.AsNacos must have to spare for restarts. The run is extended if
// they take longer.
const NacosRestarts = 45 * time.Second

// awaitRestarts completes the injection that ends the last fault of a cluster that behaves as Nacos. As with real Nacos
// on the live stage, that fault is over only when all nodes serve again. The next step waits for that only if this one
// has Step.Postpones.
func (e *Execution) awaitRestarts(ctx context.Context, record *run.Injection, undone []int) error {
	if !e.scenario.Cluster.AsNacos || !record.Kind.Ends() || record.Kind.IsOperation() {
		return nil
	}
	steps := e.scenario.Plan[len(e.plan.Injections):]
	bootsNode := func(s run.Injection) bool { return s.Kind.Has(run.Boots) && facts.HitsNode(e.run, s) }
	var ready time.Duration
	for i, s := range append(slices.Clone(e.plan.Injections), *record) {
		switch {
		case s.Skipped != "", s.Kind.IsOperation():
		case s.Kind.Stops() && e.hasApplications() && !facts.HitsNode(e.run, s):
		case s.Kind.Lasts() && s.Until == 0 && !slices.Contains(undone, i+1):
			if !steps[0].Postpones {
				return nil
			}
		case slices.ContainsFunc(s.WithDeferred(), bootsNode):
			ready = cmp.Or(s.Began, s.At) + facts.NacosRestart
		}
	}
	delaysNext := len(steps) > 1 && steps[1].At+max(e.planDelay(), e.lateness()) < ready
	mayWait := !delaysNext || steps[0].Postpones
	if ready <= record.At || !mayWait {
		return nil
	}
	err := e.advance(ctx, ready)
	record.Began, record.At = cmp.Or(record.Began, record.At), e.stage.Now()
	return err
}

// restartOverrun returns by how much awaitRestarts has exceeded NacosRestarts.
func (e *Execution) restartOverrun() time.Duration {
	if !e.scenario.Cluster.AsNacos {
		return 0
	}
	waited := -NacosRestarts
	for _, s := range e.plan.Injections {
		if s.Kind.Ends() && s.Began != 0 {
			waited += s.At - s.Began
		}
	}
	return max(0, waited)
}
