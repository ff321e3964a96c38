package execution

import (
	"cmp"
	"context"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// writePoll is the longest time from an acknowledgement to the step that waits for it. It is less than a sync takes.
const writePoll = 200 * time.Microsecond

// acknowledgesWrite reports whether a record is the success of a write that must be durable.
func acknowledgesWrite(r model.Record) bool {
	writes := []model.Call{model.Register, model.Deregister, model.Put, model.Swap, model.Delete, model.Publish}
	return r.Phase == model.OK && !r.Ephemeral && slices.Contains(writes, r.Call)
}

// awaitWrite advances to the first poll after a write that was acknowledged in a period, or else to the end of the
// period. It reports whether that is before until, where it stops otherwise. So the moment does not depend on until.
func (e *Execution) awaitWrite(ctx context.Context, from, to, until time.Duration) (isOver bool, err error) {
	for now := e.stage.Now(); now < until; now = e.stage.Now() {
		isWritten := e.recorder.state().WrittenAt >= from
		// The time of real processes never stops at a poll.
		isPoll := now%writePoll == 0 || e.stage.Name() != scenarios.StageSimulated
		hasSeenWrite := isWritten && isPoll
		if hasSeenWrite || now >= to {
			return true, nil
		}
		if err := e.advance(ctx, min((now/writePoll+1)*writePoll, to, until)); err != nil {
			return false, err
		}
	}
	return false, nil
}

// isWaiting reports whether the next step may still be waiting for a write.
func (e *Execution) isWaiting(now time.Duration) bool {
	at, _ := e.Next()
	step := e.scenario.Plan[len(e.plan.Injections)]
	return step.AfterWrite && now <= at+step.Within
}

// lateness returns how much later than planned the steps with Step.Postpones have come so far.
func (e *Execution) lateness() time.Duration { return e.latenessOf(len(e.plan.Injections)) }

// latenessOf is lateness for a number of first steps.
func (e *Execution) latenessOf(steps int) time.Duration {
	for i := len(e.late); i < steps; i++ {
		late := e.latenessOf(i)
		if step, record := e.scenario.Plan[i], e.plan.Injections[i]; step.Postpones && record.Skipped == "" {
			planned := drawnTime(step, seeding{e.Seed(), e.scenario.Name}, i+1)
			if step.AfterWrite {
				planned += e.delayOf(i, step.Within, late)
			}
			late = max(late, record.At-planned)
		}
		e.late = append(e.late, late)
	}
	if steps == 0 {
		return 0
	}
	return e.late[steps-1]
}

// runLateSteps injects the steps that Step.Postpones has moved beyond the end of the run, and then gives the nodes the
// planned time after the last one.
func (e *Execution) runLateSteps(ctx context.Context) error {
	if _, remain := e.Next(); !remain || e.lateness() == 0 {
		return nil
	}
	for at, remain := e.Next(); remain; at, remain = e.Next() {
		within := e.scenario.Plan[len(e.plan.Injections)].Within
		if err := e.runUntil(ctx, max(at, e.Now())+within+tick); err != nil {
			return err
		}
	}
	return e.advance(ctx, e.scenario.Lasts+e.lateness())
}

// sharedDelay returns by how much the fault that a step undoes came after its time, up to the step's Within.
func (e *Execution) sharedDelay(step scenarios.Step) time.Duration {
	done := e.scenario.Plan[:len(e.plan.Injections)]
	i := slices.IndexFunc(done, func(earlier scenarios.Step) bool { return earlier.Fault.ID == step.Fault.Undoes })
	if i < 0 {
		return 0
	}
	return e.delayOf(i, step.Within, e.latenessOf(i))
}

// delayOf returns by how much the step with an index came after its time because of its Within, up to a limit. late
// is the lateness before it.
func (e *Execution) delayOf(i int, limit, late time.Duration) time.Duration {
	step := e.scenario.Plan[i]
	began := drawnTime(step, seeding{e.Seed(), e.scenario.Name}, i+1)
	if record := e.plan.Injections[i]; step.AfterWrite {
		began = cmp.Or(record.Began, record.At) - max(e.postponed()+e.planDelay(), late)
	}
	return min(max(began-step.At, 0), limit)
}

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
	waited := -scenarios.NacosRestarts
	for _, s := range e.plan.Injections {
		if s.Kind.Ends() && s.Began != 0 {
			waited += s.At - s.Began
		}
	}
	return max(0, waited)
}
