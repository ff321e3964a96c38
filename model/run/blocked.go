package run

import (
	"fmt"
	"strings"
	"time"
)

// Blockage records which goroutines were blocked for good at the end of a run. It is measured in a fork, so it is not
// part of the history or the trace.
type Blockage struct {
	// Machines are the examined machines: the nodes that were running.
	Machines []string `json:"machines"`
	// Patience is how long a goroutine had to wait for one lock to count as blocked.
	Patience time.Duration `json:"patience_ns"`
	// Blocked lists deadlocks before leaks.
	Blocked []Blocked `json:"blocked,omitempty"`
}

// Blocked is a group of goroutines that are blocked for good with the same stack.
type Blocked struct {
	Machines   []string `json:"machines"`
	Goroutines int      `json:"goroutines"`
	// Reason is what they wait for, in the runtime's words: "chan receive", "sync.Mutex.Lock".
	Reason string `json:"reason"`
	// Unreachable is true if nothing that can run refers to what they wait for, so that they can never resume.
	// Otherwise they waited for one lock for all of Blockage.Patience.
	Unreachable bool `json:"unreachable"`
	// Caller is the innermost frame outside the standard library, or else the outermost.
	Caller Frame `json:"caller"`
	// Stack has the innermost frame first.
	Stack []Frame `json:"stack"`
}

// Frame is a function call in a stack.
type Frame struct {
	Function string `json:"function"`
	File     string `json:"file"`
	Line     int    `json:"line"`
}

// Deadlocked reports whether the goroutines wait for a lock. Otherwise they have leaked: they wait for a channel, a
// WaitGroup or a Cond.
func (b Blocked) Deadlocked() bool { return !b.Unreachable || strings.Contains(b.Reason, "Mutex") }

// String returns "n1, n2: 3 goroutines are deadlocked (sync.Mutex.Lock) in main.put at example.com/shop/store.go:88".
func (b Blocked) String() string {
	count, state := fmt.Sprintf("%d goroutines are", b.Goroutines), "leaked"
	if b.Goroutines == 1 {
		count = "1 goroutine is"
	}
	if b.Deadlocked() {
		state = "deadlocked"
	}
	return fmt.Sprintf("%s: %s %s (%s) in %s at %s:%d", strings.Join(b.Machines, ", "), count, state, b.Reason,
		b.Caller.Function, b.Caller.File, b.Caller.Line)
}

// Traceback formats the stack as Go's runtime does, without a final newline.
func (b Blocked) Traceback() string {
	var lines []string
	for _, f := range b.Stack {
		lines = append(lines, fmt.Sprintf("%s(...)\n\t%s:%d", f.Function, f.File, f.Line))
	}
	return strings.Join(lines, "\n")
}
