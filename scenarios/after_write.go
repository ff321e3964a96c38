package scenarios

import (
	"context"
	"slices"
	"time"

	"muster/model"
)

// AfterWrite returns a step that injects a fault as soon as a client has seen a persistent write acknowledged after at.
// Without such a write, it comes at at+within. A system that acknowledges before it has synced then loses the write.
func AfterWrite(at, within time.Duration, fault Fault) Step {
	return Step{At: at, Within: within, AfterWrite: true, Fault: fault}
}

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
		isWritten := e.recorder.lastWrite() >= from
		// The time of real processes never stops at a poll.
		isPoll := now%writePoll == 0 || e.stage.Name() != StageSimulated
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

// waitsInVain reports whether a step waits for a write that the load cannot make.
func (s Scenario) waitsInVain(step Step) bool {
	l := s.Load
	if !step.AfterWrite || l.Store != "" || len(l.Scripted) > 0 {
		return false
	}
	hasStopped := 0 < l.Stop && l.Stop < step.At
	return !l.Registers(false) || step.At+step.Within <= l.WarmUp || hasStopped
}
