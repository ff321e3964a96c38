package execution

import (
	"cmp"
	"context"
	"slices"
	"time"

	"muster/model/run"
)

// externalStage is a stage whose cluster muster does not control. Injecting a fault there takes an unknown time, and
// unplanned faults may happen, so the stage decides when the run ends.
type externalStage interface {
	// Postponed returns how long the steps so far took to inject. Each later step comes that much later.
	Postponed() time.Duration
	// Over reports whether the run may end. It takes the place of Scenario.Lasts.
	Over() bool
	// Unplanned returns the faults so far that are not completed steps of the plan.
	Unplanned() []run.Injection
}

// postponed returns how much later than planned the next step comes.
func (e *Execution) postponed() time.Duration {
	if stage, external := e.stage.(externalStage); external {
		return stage.Postponed()
	}
	return 0
}

// runUntilOver advances the run until its stage ends it. It keeps plan.json up to date, so that a run that is killed is
// judged with the outages that it saw.
func (e *Execution) runUntilOver(ctx context.Context, stage externalStage) error {
	var written []run.Injection
	same := func(a, b run.Injection) bool { return a.At == b.At && a.Until == b.Until && a.Kind == b.Kind }
	for e.interruption == nil && (len(e.plan.Injections) < len(e.scenario.Plan) || !stage.Over()) {
		e.interruption = e.runUntil(ctx, (e.Now()/tick+1)*tick)
		if now := stage.Unplanned(); e.interruption == nil && !slices.EqualFunc(now, written, same) {
			written, e.interruption = now, e.writeState()
		}
	}
	return e.interruption
}

// wholePlan returns the content of plan.json: the steps so far, and any unplanned faults.
func (e *Execution) wholePlan() run.Plan {
	whole := e.plan
	whole.Injections = withResults(whole.Injections, e.recorder.state().Results)
	stage, external := e.stage.(externalStage)
	if !external {
		return whole
	}
	whole.Injections = append(slices.Clone(whole.Injections), stage.Unplanned()...)
	slices.SortStableFunc(whole.Injections, func(a, b run.Injection) int { return cmp.Compare(a.At, b.At) })
	return whole
}
