package sim

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Step is an action at a point in time, such as a fault or a restart. It may run on several forks, so it must depend
// only on the world it is given and find machines by name.
type Step struct {
	At time.Duration // true time since the world began
	Do func(w *World) error
}

// Timeline gives quick access to any moment of a run. It keeps snapshots and resumes from the nearest one. It is used
// from one goroutine, and the worlds it returns are independent.
type Timeline struct {
	steps  []Step
	limit  int
	every  time.Duration // between two snapshots
	past   []*Snapshot   // in the order of time; the first is where the run begins
	closed bool
}

// firstInterval is the initial interval between snapshots.
const firstInterval = time.Second

// NewTimeline returns the timeline that starts at w's current state and applies the steps. It keeps up to limit
// snapshots, at least 2, spaced more widely as the run grows. Each can take as much memory as the world's programs. The
// caller still owns w.
func NewTimeline(w *World, limit int, steps ...Step) (*Timeline, error) {
	if limit < 2 {
		return nil, fmt.Errorf("timeline: the snapshot limit must be at least 2, got %d", limit)
	}
	steps = slices.Clone(steps)
	slices.SortStableFunc(steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	if len(steps) > 0 && steps[0].At < w.Now() {
		return nil, fmt.Errorf("timeline: there is a step at %v, but the world is already at %v", steps[0].At, w.Now())
	}
	beginning, err := w.Snapshot()
	if err != nil {
		return nil, fmt.Errorf("timeline: %w", err)
	}
	return &Timeline{steps: steps, limit: limit, every: firstInterval, past: []*Snapshot{beginning}}, nil
}

// Visit returns a world at the given time, after that instant's events and before its steps. The world has no Output or
// Trace. The caller owns it and must close it. [Timeline.Run] continues it.
func (t *Timeline) Visit(at time.Duration) (*World, error) {
	if t.closed {
		return nil, errors.New("cannot restore a world: the timeline is closed")
	}
	beginning := t.past[0]
	if at < beginning.Now() {
		return nil, fmt.Errorf("cannot restore the world at %v: the timeline begins at %v", at, beginning.Now())
	}
	nearest := beginning
	for _, s := range t.past {
		if s.Now() <= at {
			nearest = s
		}
	}
	w, err := nearest.Fork(beginning.Seed())
	if err != nil {
		return nil, fmt.Errorf("restoring the world at %v: %w", at, err)
	}
	if err := t.advance(w, at); err != nil {
		return nil, errors.Join(fmt.Errorf("restoring the world at %v: %w", at, err), w.Close())
	}
	return w, nil
}

// advance runs a world until the given time and takes the missing snapshots.
func (t *Timeline) advance(w *World, until time.Duration) error {
	for {
		next := t.past[len(t.past)-1].Now() + t.every
		if next > until {
			return t.Run(w, until)
		}
		if err := t.Run(w, next); err != nil {
			return err
		}
		s, err := w.Snapshot()
		if err != nil {
			return err
		}
		t.keep(s)
	}
}

// keep adds a snapshot. Beyond the limit it drops every second one.
func (t *Timeline) keep(s *Snapshot) {
	t.past = append(t.past, s)
	if len(t.past) <= t.limit {
		return
	}
	t.every *= 2
	kept := t.past[:0]
	for i, s := range t.past {
		if i%2 == 0 {
			kept = append(kept, s)
		} else {
			s.Close()
		}
	}
	t.past = kept
}

// Run runs a world until the given time and applies the steps before it. Steps at exactly that time are left to the
// next Run.
func (t *Timeline) Run(w *World, until time.Duration) error {
	first, _ := slices.BinarySearchFunc(t.steps, w.Now(), func(s Step, now time.Duration) int {
		return cmp.Compare(s.At, now)
	})
	for _, step := range t.steps[first:] {
		if step.At >= until {
			break
		}
		if err := w.Run(step.At - w.Now()); err != nil {
			return err
		}
		if err := step.Do(w); err != nil {
			return fmt.Errorf("the step at %v: %w", step.At, err)
		}
	}
	return w.Run(until - w.Now())
}

// Snapshots returns the times of the snapshots that are kept at the moment.
func (t *Timeline) Snapshots() []time.Duration {
	times := make([]time.Duration, len(t.past))
	for i, s := range t.past {
		times[i] = s.Now()
	}
	return times
}

// Close frees the snapshots. Worlds from Visit are unaffected.
func (t *Timeline) Close() {
	t.closed = true
	for _, s := range t.past {
		s.Close()
	}
}
