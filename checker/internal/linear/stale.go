package linear

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker/linearizability"
	"muster/model"
	"muster/model/words"
)

// contradiction is a list that shows an instance in a state that no order of operations allows.
type contradiction struct {
	read step
	key  model.InstanceKey
	// why is the explanation. It follows the instance's key.
	why string
	// behind is how stale the list was when it was requested; 0 if it shows what nobody wrote.
	behind time.Duration
}

// contradictions finds certainly wrong lists without a search. A list must show the effect of a write that was invoked
// before the list returned, and was not overwritten before the list began:
//
//	register v1  [---]
//	register v2         [---]
//	list v1                    [---]   wrong: v2 took effect before the list began
//
// Most violations are of this kind: stale reads, lost writes and instances that nobody registered. The check is sound
// but incomplete; the search finds the rest. It uses the recorded intervals, so no list is blamed for another's fault.
func contradictions(steps []step) []contradiction { return contradictionsWithin(asRecorded(steps)) }

// contradictionsWithin is like contradictions, but takes the intervals as they are. If they were narrowed, a result
// shows only that there is no order.
func contradictionsWithin(steps []step) []contradiction {
	writes := writesIn(steps)
	keys := keysOf(steps)
	writesOfKeys := make([]*writesOn, len(keys))
	for i, key := range keys {
		writesOfKeys[i] = cmp.Or(writes[key], &writesOn{})
	}
	var found []contradiction
	for _, read := range steps {
		if !read.reads {
			continue
		}
		for i, key := range keys {
			on := writesOfKeys[i]
			if on.updated {
				continue
			}
			why, behind := contradict(observation{read.listing.Shows(key), read.invoked, read.returned}, on)
			if why != "" {
				found = append(found, contradiction{read, key, why, behind})
				break
			}
		}
	}
	return found
}

// contradict returns why an observation is impossible and how stale it is. why is "" if this check finds nothing.
func contradict(s observation, on *writesOn) (why string, behind time.Duration) {
	causes, replaced := on.explain(s)
	initial := s.shows == "" && replaced == nil
	if len(causes) > 0 || initial {
		return "", 0
	}
	if s.shows != "" && on.lastShowing(s) == nil {
		if on.disables() {
			return fmt.Sprintf("shows %s, which nobody had written as an enabled instance by then", s.shows), 0
		}
		return fmt.Sprintf("shows %s, which nobody had written by then", s.shows), 0
	}
	why = "is missing"
	if s.shows != "" {
		why = "shows " + s.shows
	}
	why += fmt.Sprintf(", but %s by %s must have taken effect by %s",
		replaced.write, replaced.client, words.Seconds(replaced.returned))
	return why, s.invoked - replaced.returned
}

// disables reports whether a write registers the instance as disabled.
func (of *writesOn) disables() bool {
	hides := func(w *step) bool { return w.write.Shows() == "" && !deregisters(w.write) }
	return slices.ContainsFunc(of.all.steps, hides)
}

// lastShowing returns the last write that matches s and was invoked before s returned, or nil.
func (of *writesOn) lastShowing(s observation) (last *step) {
	if of.showing[s.shows] == nil {
		return nil
	}
	for _, w := range of.showing[s.shows].steps {
		newest := last == nil || w.invoked > last.invoked
		if w.invoked <= s.returned && newest {
			last = w
		}
	}
	return last
}

// smallest returns a minimal set of steps that shows a contradiction: its list, and some writes.
func (c contradiction) smallest(steps []step, b *linearizability.Budget) []step {
	if c.behind == 0 {
		return only([]step{c.read}, c.key)
	}
	return smallest(slices.DeleteFunc(only(steps, c.key), func(s step) bool {
		otherList := s.reads && s.id() != c.read.id()
		return s.invoked > c.read.returned || otherList
	}), b)
}

// pickContradictions returns up to limit contradictions: the stalest, then the earliest ones.
func pickContradictions(found []contradiction, limit int) []contradiction {
	byTime := slices.Clone(found)
	slices.SortStableFunc(byTime, func(a, b contradiction) int { return cmp.Compare(a.read.returned, b.read.returned) })
	stalest := 0
	for i, c := range byTime {
		if c.behind > byTime[stalest].behind {
			stalest = i
		}
	}
	first := byTime[stalest]
	picked := slices.Insert(slices.Delete(byTime, stalest, stalest+1), 0, first)
	return picked[:min(len(picked), limit)]
}

// describe returns a short description of the step.
func (s step) describe() string {
	if !s.reads {
		return s.write.String()
	}
	return fmt.Sprintf("list at %s", s.node)
}
