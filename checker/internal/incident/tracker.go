package incident

import (
	"time"

	"muster/checker/verdict"
)

// Tracker finds the incidents in answers other than lists of instances. A key of type K identifies a series of answers,
// which must come in the order of time. The zero value is ready to use.
type Tracker[K comparable] struct {
	// right holds when each series was last right.
	right map[K]time.Duration
	open  map[K]*delay
	all   []*delay
}

// delay is a series of answers that have missed a deadline.
type delay struct {
	deadline Deadline
	what     string
	first    verdict.Evidence
	until    time.Duration
	// recovered is set once a right answer has followed. undone is set if one had come before.
	recovered, undone bool
}

// Right notes a right answer.
func (t *Tracker[K]) Right(key K, at time.Duration) {
	if t.right == nil {
		t.right = map[K]time.Duration{}
	}
	t.right[key] = at
	if d := t.open[key]; d != nil {
		d.until, d.recovered = at, true
		delete(t.open, key)
	}
}

// Behind notes an answer that has missed a deadline.
func (t *Tracker[K]) Behind(key K, deadline Deadline, what string, e verdict.Evidence) {
	if t.open == nil {
		t.open = map[K]*delay{}
	}
	if t.open[key] == nil {
		t.open[key] = &delay{deadline: deadline, what: what, first: e}
		t.all = append(t.all, t.open[key])
	}
	t.StillBehind(key, e.T)
}

// BehindOrUndone is like Behind for the state of one node. If that was right after the deadline, no delay explains it.
func (t *Tracker[K]) BehindOrUndone(key K, deadline Deadline, what string, e verdict.Evidence) {
	t.Behind(key, deadline, what, e)
	if t.right[key] > deadline.end() {
		t.open[key].undone = true
	}
}

// StillBehind extends the delay of a series, if it has one.
func (t *Tracker[K]) StillBehind(key K, at time.Duration) {
	if d := t.open[key]; d != nil {
		d.until = max(d.until, at)
	}
}

// Incidents returns an incident for each delay.
func (t *Tracker[K]) Incidents() (all []verdict.Incident) {
	for _, d := range t.all {
		i := d.deadline.Missed(d.what, d.first, d.until, d.recovered)
		if d.undone {
			i = wrong(d.what+" after a right answer", d.first, d.until)
		}
		all = append(all, i)
	}
	return all
}

// wrong returns a wrong incident that lasts until a moment.
func wrong(what string, e verdict.Evidence, until time.Duration) verdict.Incident {
	i := Of(verdict.Wrong, e)
	i.What, i.To = what, max(until, e.T)
	return i
}
