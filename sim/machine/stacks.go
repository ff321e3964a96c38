package machine

import "time"

// Goroutine is a goroutine that an inspection has found.
type Goroutine struct {
	// Number and State are those of a stack trace. A State is "chan receive" or "sync.Mutex.Lock", for example.
	Number int64
	State  string
	// Waited is how long it has been in that state, by the machine's monotonic clock.
	Waited time.Duration
	// Leaked is true if no goroutine that could run again can reach what it waits for.
	Leaked bool
	// Still is true if it has not run since an earlier inspection found it.
	Still bool
	// Stack holds up to maxFrames frames, the innermost first. IsDeeper is true if it has reached that limit.
	Stack    []Frame
	IsDeeper bool
	// Creator is the go statement that started it.
	Creator Frame
}

// maxFrames is the length of stackPCs in guest/_library/runtime/sim_stacks.go.
const maxFrames = 64

// Inspection selects goroutines, in the encoding of guest/_library/runtime/sim_stacks.go.
type Inspection uint64

const (
	// StuckGoroutines are those that have leaked or wait for a lock. Finding them takes a garbage collection.
	StuckGoroutines Inspection = iota + 1
	// AllGoroutines are all except the runtime's own.
	AllGoroutines
)

// inspection collects the stacks that a program passes. It is not part of a frozen process.
type inspection struct {
	stack []Frame
	found []Goroutine
	done  bool
}

// Inspect makes the program report goroutines in its next Run. That changes the program's later behaviour, so use it on
// a copy.
func (p *Process) Inspect(selected Inspection) {
	p.inspection = inspection{done: p.watched == 0}
	if p.watched != 0 {
		p.putUint64(p.words+wordInspect, uint64(selected))
	}
}

// Inspected returns the result of Inspect, or false if the program has not finished it.
func (p *Process) Inspected() ([]Goroutine, bool) { return p.inspection.found, p.inspection.done }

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
	e.export("goroutine", "IiiIii", "", func(p *Process, a arguments) uint64 {
		stack := p.takeStack()
		if len(stack) == 0 { // only a program that calls this itself passes no creator
			return 0
		}
		last := len(stack) - 1
		p.inspection.found = append(p.inspection.found, Goroutine{
			Number: int64(a[0]), State: string(p.bytes(a[1], a[2])), Waited: time.Duration(a[3]),
			Leaked: a[4] != 0, Still: a[5] != 0, Stack: stack[:last], IsDeeper: last == maxFrames, Creator: stack[last],
		})
		return 0
	})
	e.export("inspected", "", "", func(p *Process, _ arguments) uint64 {
		p.inspection.done = true
		return 0
	})
	e.export("printing", "", "i", func(p *Process, _ arguments) uint64 {
		if p.kernel.BeginPrint != nil && p.kernel.BeginPrint() {
			return 1
		}
		return 0
	})
	e.export("print", "iiii", "", func(p *Process, a arguments) uint64 {
		if p.kernel.PrintValues != nil {
			p.kernel.PrintValues(string(p.bytes(a[0], a[1])), string(p.bytes(a[2], a[3])))
		}
		return 0
	})
}
