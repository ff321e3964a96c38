package machine

// Waiter is a goroutine that has leaked or waits for a lock.
type Waiter struct {
	Goroutine int64
	// Reason is what a stack trace says of it, such as "chan receive" or "sync.Mutex.Lock".
	Reason string
	// Leaked is true if no goroutine that could run again can reach what it waits for.
	Leaked bool
	// Still is true if it has not run since an earlier inspection found it.
	Still bool
	// Stack holds up to 64 frames, the innermost first.
	Stack []Frame
}

// inspection collects the stacks that a program passes. It is not part of a frozen process.
type inspection struct {
	stack    []Frame
	waiters  []Waiter
	done     bool
	aborting bool
}

// Inspect makes the program collect garbage in its next Run, and look for Waiters. That changes the program's later
// behaviour, so use it on a copy.
func (p *Process) Inspect() {
	p.inspection = inspection{done: p.watched == 0}
	if p.watched != 0 {
		p.putUint64(p.words+wordInspect, 1)
	}
}

// Abort ends the program in its next Run with a traceback of all goroutines. No signal does that on a simulated
// machine, but the runtime throws if it is asked to reseed itself and gets no random bytes.
func (p *Process) Abort() {
	p.inspection.aborting = true
	p.Reseed()
}

// Waiters returns the result of Inspect, or false if the program has not finished it.
func (p *Process) Waiters() ([]Waiter, bool) { return p.inspection.waiters, p.inspection.done }

// takeStack returns the frames that the program has passed since the last call.
func (p *Process) takeStack() (stack []Frame) {
	stack, p.inspection.stack = p.inspection.stack, nil
	return stack
}

func exportStackCalls(e exporter) {
	e.export("frame", "iiiii", "", func(p *Process, a arguments) uint64 {
		frame := Frame{Function: string(p.bytes(a[0], a[1])), File: string(p.bytes(a[2], a[3])), Line: int(a[4])}
		p.inspection.stack = append(p.inspection.stack, frame)
		return 0
	})
	e.export("blocked", "Iiiii", "", func(p *Process, a arguments) uint64 {
		p.inspection.waiters = append(p.inspection.waiters, Waiter{
			Goroutine: int64(a[0]), Reason: string(p.bytes(a[1], a[2])), Leaked: a[3] != 0, Still: a[4] != 0,
			Stack: p.takeStack(),
		})
		return 0
	})
	e.export("inspected", "", "", func(p *Process, _ arguments) uint64 {
		p.inspection.done = true
		return 0
	})
}
