package checks

import "time"

const (
	// Interval is the time between two audits of a node.
	Interval = 2 * time.Second
	// longestGap is the longest time between two audits that is no pause.
	longestGap = 2 * Interval
	// slack is added to every limit. It covers a shorter pause, and goroutines that are slow.
	slack = longestGap + Interval
)

// Task is work that a node has yet to do.
type Task struct {
	Name string
	// Step is any number that changes when the task makes progress, or must begin again.
	Step int64
	// Limit is how long one step may take.
	Limit time.Duration
}

// Backlog finds the tasks that make no progress. Two tables may disagree for a moment, so such a difference is a task
// too, with a Limit of 0. The zero value is empty. Use it from one goroutine.
type Backlog struct {
	audited time.Time
	since   map[Task]time.Time
}

// Overdue takes all tasks that are open now, and must be called in each audit. If one has been open for longer than
// its limit, it returns the details for an assertion, and otherwise nil. All tasks begin again if the node has
// missed an audit, as in a pause.
func (b *Backlog) Overdue(open []Task) map[string]any {
	now, before := time.Now(), b.since
	if now.Sub(b.audited) > longestGap {
		before = nil
	}
	if b.audited, b.since = now, nil; len(open) == 0 {
		return nil
	}
	b.since = make(map[Task]time.Time, len(open))
	var first *Task
	for i, task := range open {
		since, known := before[task]
		if !known {
			since = now
		}
		if b.since[task] = since; now.Sub(since) > task.Limit+slack && (first == nil || task.Name < first.Name) {
			first = &open[i]
		}
	}
	if first == nil {
		return nil
	}
	return map[string]any{"task": first.Name, "waited_ms": now.Sub(b.since[*first]).Milliseconds()}
}
