package sim

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/sim/machine"
)

// Blocked is a goroutine that is blocked for good.
type Blocked struct {
	Machine string
	// Goroutine is its number in the program's stack traces.
	Goroutine int64
	// Reason is what a stack trace says of it, such as "chan receive" or "sync.Mutex.Lock".
	Reason string
	// Leaked is true if no goroutine that could run again can reach what it waits for. Otherwise it waited for one lock
	// for as long as World.Blocked watched it.
	Leaked bool
	// Stack holds its frames, the innermost first, without the runtime's frames.
	Stack []Frame
}

// Caller returns the innermost frame outside the standard library, or else the outermost frame.
func (b Blocked) Caller() (frame Frame) {
	for _, frame = range b.Stack {
		if !frame.Standard() {
			break
		}
	}
	return frame
}

// Site returns Caller as FILE:LINE.
func (b Blocked) Site() string { return b.Caller().Site() }

// deliberate reports whether the goroutine uses one of the idioms for waiting for ever.
func (b Blocked) deliberate() bool {
	return b.Reason == "select (no cases)" ||
		strings.HasPrefix(b.Reason, "chan receive") && len(b.Stack) == 1 && b.Stack[0].Function == "main.main"
}

// String returns the goroutine as in a stack trace.
func (b Blocked) String() string {
	var text strings.Builder
	fmt.Fprintf(&text, "%s: goroutine %d [%s", b.Machine, b.Goroutine, b.Reason)
	if b.Leaked {
		text.WriteString(", leaked")
	}
	text.WriteString("]:")
	for _, frame := range b.Stack {
		fmt.Fprintf(&text, "\n%s\n\t%s", frame.Function, frame.Site())
	}
	return text.String()
}

// Blocked returns the goroutines that are blocked for good on the given machines, or on all. It skips machines that are
// not running. Call it after the faults are undone and the programs have had time to recover.
//
// Go's garbage collector proves that a goroutine has leaked. It cannot do so if other code can still reach the lock or
// channel, as in most deadlocks of a server. So a goroutine also counts if it waits for one lock for all of patience.
// One that waits for a reachable channel, in an empty select, or in a receive in main.main itself, does not.
//
// Blocked examines a fork, and leaves the world unchanged. That costs a garbage collection per machine. The fork runs
// for patience only if a goroutine waits for a lock.
func (w *World) Blocked(patience time.Duration, machines ...*Machine) (blocked []Blocked, err error) {
	fork, err := w.fork()
	if err != nil {
		return nil, fmt.Errorf("looking for blocked goroutines: %w", err)
	}
	defer func() { err = errors.Join(err, fork.Close()) }()
	return fork.BlockedInPlace(patience, fork.counterparts(machines)...)
}

// BlockedInPlace is like Blocked, but forks only if it has to wait. It changes the world: preemption ends, and the
// programs collect their garbage.
func (w *World) BlockedInPlace(patience time.Duration, machines ...*Machine) (blocked []Blocked, err error) {
	if err := w.checkAtRest(); err != nil {
		return nil, fmt.Errorf("looking for blocked goroutines: %w", err)
	}
	var examined []*Machine
	for _, m := range w.machines {
		m.preempter.Stop()
		if len(machines) == 0 || slices.Contains(machines, m) {
			examined = append(examined, m)
		}
	}
	found, err := w.inspect(examined, machine.StuckGoroutines)
	if err == nil && anyAtLock(found) {
		err = w.dropTransient(found, examined, patience)
	}
	if err != nil {
		return nil, fmt.Errorf("looking for blocked goroutines: %w", err)
	}
	for i, waiters := range found {
		for _, g := range waiters {
			if b := (Blocked{examined[i].name, g.Number, g.State, g.Leaked, g.Stack}); !b.deliberate() {
				blocked = append(blocked, b)
			}
		}
	}
	return blocked, nil
}

func anyAtLock(found [][]Goroutine) bool {
	return slices.ContainsFunc(slices.Concat(found...), func(g Goroutine) bool { return !g.Leaked })
}

// glance is a first, short wait. It saves the wait for patience if goroutines merely contend for a lock.
const glance = time.Second

// dropTransient removes the waiters of each machine that run again within patience, in a fork.
func (w *World) dropTransient(found [][]Goroutine, machines []*Machine, patience time.Duration) (err error) {
	fork, err := w.fork()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, fork.Close()) }()
	for wait := min(glance, patience); ; wait = patience {
		if err := fork.Run(wait); err != nil {
			return err
		}
		later, err := fork.inspect(fork.counterparts(machines), machine.StuckGoroutines)
		if err != nil {
			return err
		}
		for i := range found {
			found[i] = slices.DeleteFunc(found[i], func(g Goroutine) bool {
				still := func(h Goroutine) bool { return h.Number == g.Number && h.Still }
				return !g.Leaked && !slices.ContainsFunc(later[i], still)
			})
		}
		if patience -= wait; patience == 0 || !anyAtLock(found) {
			return nil
		}
	}
}

// counterparts returns a fork's copies of machines.
func (w *World) counterparts(machines []*Machine) (copies []*Machine) {
	for _, m := range machines {
		copies = append(copies, w.Machine(m.name))
	}
	return copies
}
