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
func (w *World) Blocked(patience time.Duration, machines ...*Machine) ([]Blocked, error) {
	blocked, err := w.blocked(patience, machines)
	if err != nil {
		return nil, fmt.Errorf("looking for blocked goroutines: %w", err)
	}
	return blocked, nil
}

func (w *World) blocked(patience time.Duration, machines []*Machine) (blocked []Blocked, err error) {
	snapshot, err := w.Snapshot()
	if err != nil {
		return nil, err
	}
	defer snapshot.Close()
	fork, err := snapshot.Fork(w.Seed())
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, fork.Close()) }()
	fork.ctx = w.ctx
	var examined []*Machine
	for i, m := range fork.machines {
		m.preempter.Stop()
		if len(machines) == 0 || slices.Contains(machines, w.machines[i]) {
			examined = append(examined, m)
		}
	}
	found, err := fork.inspect(examined)
	if err != nil {
		return nil, err
	}
	var later [][]machine.Waiter
	if slices.ContainsFunc(slices.Concat(found...), func(g machine.Waiter) bool { return !g.Leaked }) {
		if err := fork.Run(patience); err != nil {
			return nil, err
		}
		if later, err = fork.inspect(examined); err != nil {
			return nil, err
		}
	}
	for i, waiters := range found {
		for _, g := range waiters {
			still := func(h machine.Waiter) bool { return h.Goroutine == g.Goroutine && h.Still }
			if !g.Leaked && !slices.ContainsFunc(later[i], still) {
				continue
			}
			stack := slices.DeleteFunc(g.Stack, func(f Frame) bool {
				return strings.HasPrefix(f.File, "runtime/") || strings.HasPrefix(f.File, "internal/sync/")
			})
			if b := (Blocked{examined[i].name, g.Goroutine, g.Reason, g.Leaked, stack}); !b.deliberate() {
				blocked = append(blocked, b)
			}
		}
	}
	return blocked, nil
}

// inspectionLasts limits the simulated time of an inspection. It takes none, unless the processor is slow or busy.
const inspectionLasts = time.Minute

// inspect returns the waiters of each machine.
func (w *World) inspect(machines []*Machine) ([][]machine.Waiter, error) {
	waiters := make([][]machine.Waiter, len(machines))
	for i, m := range machines {
		if m.status != Running || !m.begun {
			continue
		}
		m.process.Inspect()
		m.told = true
		m.schedule()
		w.settle()
		for end := w.Now() + inspectionLasts; m.process != nil; {
			var done bool
			if waiters[i], done = m.process.Waiters(); done {
				break
			}
			if w.Now() >= end {
				return nil, fmt.Errorf("%s did not finish a garbage collection in %v", m.name, inspectionLasts)
			}
			if err := w.Run(time.Millisecond); err != nil {
				return nil, err
			}
		}
	}
	return waiters, w.canceled()
}
