package checker

import (
	"sort"
	"time"

	"muster/internal/base/facts"
)

// timeline holds the writes of one value, and determines which of them a lagging read can show:
//
//	write a  [--]
//	write b        [------ - -  no answer
//	write c           [--]<- lag ->|
//	write d                             [--]
//	read                              [---]     b, c or d
type timeline struct {
	// writes are in the order of invocation.
	writes []action
	// final are the indices of the writes that replace earlier ones. due[i] is when final[:i+1] must all be visible.
	final []int
	due   []time.Duration
	// ended[i] is the latest time at which writes[i] can take effect, and returned[i] the latest of these times among
	// writes[:i+1], apart from the open ones.
	ended, returned []time.Duration
	// open are the indices of the writes that can take effect at any time.
	open []int
}

// timelineOf indexes writes. ended gives the latest time at which a write can take effect. An acknowledged write
// replaces earlier ones when it is due, unless mayBeLost returns true for it. mayBeLost may be nil.
func (g *groups) timelineOf(writes []action, ended func(action) time.Duration, mayBeLost func(action) bool) timeline {
	l := timeline{writes: writes}
	var returned, due time.Duration
	for i, w := range writes {
		l.ended = append(l.ended, ended(w))
		if l.ended[i] == never {
			l.open = append(l.open, i)
		} else {
			returned = max(returned, l.ended[i])
		}
		lost := mayBeLost != nil && mayBeLost(w)
		if w.Acknowledged() && !lost {
			due = max(due, g.due(w))
			l.final, l.due = append(l.final, i), append(l.due, due)
		}
		l.returned = append(l.returned, returned)
	}
	return l
}

// reading is a read in a period. If shows is not nil, the read need show only the writes for which it returns true.
type reading struct {
	span
	shows func(action) bool
}

// reading returns a view as a read of ephemeral writes, or of writes that a majority commits.
func (g *groups) reading(v view, ephemeral bool) reading {
	if g.complete(v) {
		return reading{span: v.During()}
	}
	return reading{v.During(), func(write action) bool { return g.shows(v, write, ephemeral) }}
}

// possible returns the writes that a read can show, the latest first. unwritten is true if it can also show none.
func (l timeline) possible(read reading) (writes []*action, unwritten bool) {
	first := 0
	due := sort.Search(len(l.due), func(i int) bool { return l.due[i] >= read.From })
	for read.shows != nil && due > 0 && !read.shows(l.writes[l.final[due-1]]) {
		due--
	}
	if due > 0 {
		first = l.final[due-1]
	}
	for i := facts.Sent(l.writes, read.To) - 1; i >= first; i-- {
		writes = append(writes, &l.writes[i])
	}
	if due == 0 {
		return writes, true
	}
	final := l.writes[first]
	for i := first - 1; i >= 0 && l.returned[i] >= final.Invoked; i-- {
		w, ended := &l.writes[i], l.ended[i]
		simultaneous := ended == final.Invoked && w.Client != final.Client
		concurrent := ended > final.Invoked || simultaneous
		if ended != never && concurrent {
			writes = append(writes, w)
		}
	}
	for _, i := range l.open[:sort.SearchInts(l.open, first)] {
		writes = append(writes, &l.writes[i])
	}
	return writes, false
}
