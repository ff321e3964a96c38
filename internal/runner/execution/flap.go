package execution

import (
	"context"
	"math"
	"slices"
	"time"
)

// flapping is the state of an intermittent cut. It is stored in checkpoints.
type flapping struct {
	Number int
	// Half is half of its period.
	Half time.Duration
	// There is true while the cut is active. Next is when that changes.
	There bool
	Next  time.Duration
}

// flap updates the intermittent cuts after a fault was injected.
func (e *Execution) flap(at time.Duration, injection Injection) {
	e.flapping = slices.DeleteFunc(e.flapping, func(f flapping) bool {
		return slices.Contains(injection.Undone, f.Number)
	})
	if injection.Period > 0 && injection.Kind.Cuts() {
		half := injection.Period / 2
		e.flapping = append(e.flapping, flapping{Number: injection.Number, Half: half, There: true, Next: at + half})
	}
}

// nextToggle returns when the next intermittent cut switches.
func (e *Execution) nextToggle() time.Duration {
	next := time.Duration(math.MaxInt64)
	for _, f := range e.flapping {
		next = min(next, f.Next)
	}
	return next
}

// toggle switches the intermittent cuts that are due.
func (e *Execution) toggle(ctx context.Context) error {
	for i := range e.flapping {
		f := &e.flapping[i]
		if f.Next > e.stage.Now() {
			continue
		}
		f.There = !f.There
		f.Next += f.Half
		if err := e.stage.Toggle(ctx, f.Number, f.There); err != nil {
			return err
		}
	}
	return nil
}
