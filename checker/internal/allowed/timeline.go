package allowed

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/internal/reach"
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
	// latestFirst points to the Writes in reverse order. Most results of possible are parts of it.
	latestFirst []*facts.Action
	// finalIndices are the indices of the writes that replace earlier ones. dueTimes[i] is when finalIndices[:i+1] must
	// all be visible.
	finalIndices []int
	dueTimes     []time.Duration
	// endTimes[i] is the latest time at which Writes[i] can take effect, and maxEndTimes[i] the latest of these times
	// among Writes[:i+1], apart from the open ones.
	endTimes, maxEndTimes []time.Duration
	// openIndices are the indices of the writes that can take effect at any time.
	openIndices []int
	// answers holds the acknowledged writes, in the order of their answers.
	answers []answer
}

// answer is the time of an acknowledgement, with the highest index of the writes that were acknowledged by then.
type answer struct {
	at       time.Duration
	maxIndex int
}

// TimelineOf indexes writes. ended gives the latest time at which a write can take effect. An acknowledged write
// replaces earlier ones when it is due, unless mayBeLost returns true for it. mayBeLost may be nil.
func TimelineOf(
	g *reach.Groups, writes []facts.Action, ended func(facts.Action) time.Duration, mayBeLost func(facts.Action) bool,
) Timeline {
	l := Timeline{Writes: writes}
	var returned, due time.Duration
	for i, w := range writes {
		l.endTimes = append(l.endTimes, ended(w))
		if l.endTimes[i] == facts.Never {
			l.openIndices = append(l.openIndices, i)
		} else {
			returned = max(returned, l.endTimes[i])
		}
		lost := mayBeLost != nil && mayBeLost(w)
		if w.Acknowledged() && !lost {
			due = max(due, g.Due(w))
			l.finalIndices = append(l.finalIndices, i)
			l.dueTimes = append(l.dueTimes, due)
		}
		l.maxEndTimes = append(l.maxEndTimes, returned)
	}
	for i := range slices.Backward(writes) {
		l.latestFirst = append(l.latestFirst, &writes[i])
	}
	for _, i := range l.finalIndices {
		l.answers = append(l.answers, answer{writes[i].Returned, i})
	}
	slices.SortStableFunc(l.answers, func(a, b answer) int { return cmp.Compare(a.at, b.at) })
	for i := 1; i < len(l.answers); i++ {
		l.answers[i].maxIndex = max(l.answers[i].maxIndex, l.answers[i-1].maxIndex)
	}
	return l
}

// Reading is a read in a period. If Shows is not nil, the read need show only the writes for which it returns true.
type Reading struct {
	facts.Span
	Shows func(*facts.Action) bool
	// lag is a time before the read. Shows returns false for the writes that were sent in it.
	lag time.Duration
	// isImmediate is set if the read gets no time for replication, and must show all that was acknowledged before it.
	isImmediate bool
	// followsIntent is set if an acknowledged write also replaces the earlier ones without an answer, as their client
	// means.
	followsIntent bool
}

// reading returns a view with some origins and a period as a read of ephemeral writes, or of writes that a majority
// commits.
func reading(g *reach.Groups, origins reach.NodeSet, period facts.Span, ephemeral bool) Reading {
	if g.IsComplete(origins, period) {
		return Reading{Span: period}
	}
	shows, horizon := g.ShownBy(origins, period, ephemeral)
	return Reading{Span: period, Shows: shows, lag: period.From - horizon}
}

// required returns the index of the last write that a read must know, or -1.
func (l *Timeline) required(read Reading) int {
	if read.isImmediate {
		if n := sort.Search(len(l.answers), func(i int) bool { return l.answers[i].at >= read.From }); n > 0 {
			return l.answers[n-1].maxIndex
		}
		return -1
	}
	due := sort.Search(len(l.dueTimes), func(i int) bool {
		isInLag := read.lag > 0 && l.Writes[l.finalIndices[i]].Invoked >= read.From-read.lag
		return l.dueTimes[i] >= read.From || isInLag
	})
	for _, i := range slices.Backward(l.finalIndices[:due]) {
		if read.Shows == nil || read.Shows(&l.Writes[i]) {
			return i
		}
	}
	return -1
}

// Possible returns the writes that a read can show, the latest first. unwritten is true if it can also show none.
func (l *Timeline) Possible(read Reading) (writes []*facts.Action, unwritten bool) {
	writes, unwritten = l.possible(read)
	return slices.Clone(writes), unwritten
}

// possible is like Possible, but usually allocates nothing. The caller must not change the elements of writes.
func (l *Timeline) possible(read Reading) (writes []*facts.Action, unwritten bool) {
	first := l.required(read)
	sent := facts.Sent(l.Writes, read.To)
	if count := sent - max(first, 0); count > 0 {
		writes = slices.Clip(l.latestFirst[len(l.Writes)-sent:][:count])
	}
	if first < 0 {
		return writes, true
	}
	final := &l.Writes[first]
	for i := first - 1; i >= 0 && l.maxEndTimes[i] >= final.Invoked; i-- {
		w := &l.Writes[i]
		ended := l.endTimes[i]
		simultaneous := ended == final.Invoked && w.Client != final.Client
		concurrent := ended > final.Invoked || simultaneous
		if ended != facts.Never && concurrent {
			writes = append(writes, w)
		}
	}
	for _, i := range l.openIndices[:sort.SearchInts(l.openIndices, first)] {
		writes = append(writes, &l.Writes[i])
	}
	if read.followsIntent {
		writes = without(writes, func(w *facts.Action) bool {
			return !w.Acknowledged() && w.Returned <= final.Invoked
		})
	}
	return writes, false
}

// without returns the writes for which drop returns false. Unlike slices.DeleteFunc, it leaves its argument unchanged.
func without(writes []*facts.Action, drop func(*facts.Action) bool) []*facts.Action {
	if !slices.ContainsFunc(writes, drop) {
		return writes
	}
	return slices.DeleteFunc(slices.Clone(writes), drop)
}
