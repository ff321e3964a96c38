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

// awaitWrite advances until a write has been acknowledged in a period, or the period has ended. It stops at until, and
// reports whether the wait is over.
func (e *Execution) awaitWrite(ctx context.Context, from, to, until time.Duration) (isOver bool, err error) {
	for e.recorder.lastWrite() < from && e.stage.Now() < to {
		if e.stage.Now() >= until {
			return false, nil
		}
		if err := e.advance(ctx, min((e.stage.Now()/writePoll+1)*writePoll, to, until)); err != nil {
			return false, err
		}
	}
	return true, nil
}
