package allowed

import (
	"sort"
	"time"

	"muster/checker/internal/reach"
	"muster/internal/base/facts"
	"muster/model"
)

// Timeline holds the writes of one value, and determines which of them a lagging read can show:
//
//	write a  [--]
//	write b        [------ - -  no answer
//	write c           [--]<- lag ->|
//	write d                             [--]
//	read                              [---]     b, c or d
type Timeline struct {
	// Writes are in the order of invocation.
	Writes []facts.Action
	// final are the indices of the writes that replace earlier ones. due[i] is when final[:i+1] must all be visible.
	final []int
	due   []time.Duration
	// ended[i] is the latest time at which writes[i] can take effect, and returned[i] the latest of these times among
	// writes[:i+1], apart from the open ones.
	ended, returned []time.Duration
	// open are the indices of the writes that can take effect at any time.
	open []int
}

// TimelineOf indexes writes. ended gives the latest time at which a write can take effect. An acknowledged write
// replaces earlier ones when it is due, unless mayBeLost returns true for it. mayBeLost may be nil.
func TimelineOf(
	g *reach.Groups, writes []facts.Action, ended func(facts.Action) time.Duration, mayBeLost func(facts.Action) bool,
) Timeline {
	l := Timeline{Writes: writes}
	var returned, due time.Duration
	for i, w := range writes {
		l.ended = append(l.ended, ended(w))
		if l.ended[i] == facts.Never {
			l.open = append(l.open, i)
		} else {
			returned = max(returned, l.ended[i])
		}
		lost := mayBeLost != nil && mayBeLost(w)
		if w.Acknowledged() && !lost {
			due = max(due, g.Due(w))
			l.final, l.due = append(l.final, i), append(l.due, due)
		}
		l.returned = append(l.returned, returned)
	}
	return l
}

// Reading is a read in a period. If shows is not nil, the read need show only the writes for which it returns true.
type Reading struct {
	facts.Span
	Shows func(facts.Action) bool
}

// reading returns a view as a read of ephemeral writes, or of writes that a majority commits.
func reading(g *reach.Groups, v facts.View, ephemeral bool) Reading {
	if g.Complete(v) {
		return Reading{Span: v.During()}
	}
	return Reading{v.During(), func(write facts.Action) bool { return g.Shows(v, write, ephemeral) }}
}

// Possible returns the writes that a read can show, the latest first. unwritten is true if it can also show none.
func (l Timeline) Possible(read Reading) (writes []*facts.Action, unwritten bool) {
	first := 0
	due := sort.Search(len(l.due), func(i int) bool { return l.due[i] >= read.From })
	for read.Shows != nil && due > 0 && !read.Shows(l.Writes[l.final[due-1]]) {
		due--
	}
	if due > 0 {
		first = l.final[due-1]
	}
	for i := facts.Sent(l.Writes, read.To) - 1; i >= first; i-- {
		writes = append(writes, &l.Writes[i])
	}
	if due == 0 {
		return writes, true
	}
	final := l.Writes[first]
	for i := first - 1; i >= 0 && l.returned[i] >= final.Invoked; i-- {
		w, ended := &l.Writes[i], l.ended[i]
		simultaneous := ended == final.Invoked && w.Client != final.Client
		concurrent := ended > final.Invoked || simultaneous
		if ended != facts.Never && concurrent {
			writes = append(writes, w)
		}
	}
	for _, i := range l.open[:sort.SearchInts(l.open, first)] {
		writes = append(writes, &l.Writes[i])
	}
	return writes, false
}

// WritesOf returns the periods in which a write may have established a state, in the order of invocation. The instance
// is absent before the run, and while it is disabled.
func (i *Instance) WritesOf(state string) []facts.Span {
	if i.states == nil {
		i.states = map[string][]facts.Span{"": {{From: -1, To: -1}}}
		var overrides []string // they outlive the instance, and return with its next registration
		for _, a := range i.Actions {
			written, period := "", facts.Span{From: a.Invoked, To: a.Effective()}
			setsValues := a.Call == model.Register || a.Call == model.Update
			if setsValues && a.Instance.Enabled {
				written = facts.Showing(facts.View{Listed: []model.Instance{a.Instance}}, i.ID.Key)
			}
			if a.Call != model.Heartbeat {
				i.states[written] = append(i.states[written], period)
			}
			switch {
			case a.Call == model.Register:
				for _, state := range overrides {
					i.states[state] = append(i.states[state], period)
				}
			case a.Call != model.Update || len(i.Overrides.Writes) == 0:
			case a.Acknowledged():
				overrides = []string{written}
			default:
				overrides = append(overrides, written)
			}
		}
	}
	return i.states[state]
}
