package scenarios

import (
	"cmp"
	"context"
	"slices"
	"time"

	"muster/model/run"
)

// visitor is a stage whose cluster muster does not control. Faults there take as long as they take, and others may
// happen, so the stage decides when the run ends.
type visitor interface {
	// Postponed returns how long the steps so far took to inject. Each later step comes that much later.
	Postponed() time.Duration
	// Over reports whether the run may end. It takes the place of Scenario.Lasts.
	Over() bool
	// Unplanned returns the faults so far that are no completed step of the plan.
	Unplanned() []run.Injection
}

// postponed returns how much later than planned the next step comes.
func (e *Execution) postponed() time.Duration {
	if stage, visits := e.stage.(visitor); visits {
		return stage.Postponed()
	}
	return 0
}

// attend advances the run until its stage ends it. It keeps plan.json up to date, so that a run that is killed is
// judged with the outages that it saw.
func (e *Execution) attend(ctx context.Context, stage visitor) error {
	var written []run.Injection
	same := func(a, b run.Injection) bool { return a.At == b.At && a.Until == b.Until && a.Kind == b.Kind }
	for e.interruption == nil && (len(e.plan.Strikes) < len(e.scenario.Plan) || !stage.Over()) {
		e.interruption = e.runUntil(ctx, (e.Now()/tick+1)*tick)
		if now := stage.Unplanned(); e.interruption == nil && !slices.EqualFunc(now, written, same) {
			written, e.interruption = now, e.writeState()
		}
	}
	return e.interruption
}

// wholePlan returns the content of plan.json: the steps so far, and any unplanned faults.
func (e *Execution) wholePlan() run.Plan {
	stage, visits := e.stage.(visitor)
	if !visits {
		return e.plan
	}
	whole := e.plan
	whole.Strikes = append(slices.Clone(whole.Strikes), stage.Unplanned()...)
	slices.SortStableFunc(whole.Strikes, func(a, b run.Injection) int { return cmp.Compare(a.At, b.At) })
	return whole
}
