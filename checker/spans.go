package checker

import (
	"cmp"
	"slices"
	"sort"
	"time"
)

// span is an interval of true time.
type span struct{ from, to time.Duration }

func (s span) length() time.Duration { return s.to - s.from }

// holds reports whether a moment lies in the span, its ends included.
func (s span) holds(t time.Duration) bool { return s.from <= t && t <= s.to }

// overlaps reports whether two spans have a moment in common, their ends included.
func (s span) overlaps(other span) bool { return s.from <= other.to && other.from <= s.to }

// without subtracts others from s. They must come from joined.
func (s span) without(others []span) []span {
	var left []span
	first := sort.Search(len(others), func(i int) bool { return others[i].to > s.from })
	for _, other := range others[first:] {
		if other.from >= s.to {
			break
		}
		if s.from < other.from {
			left = append(left, span{s.from, other.from})
		}
		s.from = other.to
	}
	if s.from < s.to {
		left = append(left, s)
	}
	return left
}

// among returns those of others that overlap s. They must come from joined.
func (s span) among(others []span) []span {
	others = others[sort.Search(len(others), func(i int) bool { return others[i].to >= s.from }):]
	return others[:sort.Search(len(others), func(i int) bool { return others[i].from > s.to })]
}

// joined sorts spans and merges those that overlap.
func joined(spans []span) []span {
	spans = slices.Clone(spans)
	slices.SortFunc(spans, func(a, b span) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to)) })
	var all []span
	for _, s := range spans {
		if n := len(all); n > 0 && s.from < all[n-1].to {
			all[n-1].to = max(all[n-1].to, s.to)
		} else {
			all = append(all, s)
		}
	}
	return all
}

// reaching sorts spans by start and replaces each end by the maximum end so far. This lets within use binary search.
func reaching(spans []span) []span {
	spans = slices.Clone(spans)
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	for i := range spans[min(1, len(spans)):] {
		spans[i+1].to = max(spans[i+1].to, spans[i].to)
	}
	return spans
}

// within reports whether a single span contains [from, to]. The spans must come from reaching.
func within(spans []span, from, to time.Duration) bool {
	begun := sort.Search(len(spans), func(i int) bool { return spans[i].from > from })
	return begun > 0 && to <= spans[begun-1].to
}

// periods answers in logarithmic time whether any of some half-open spans touches an interval.
type periods struct{ reaching []span }

// periodsOf indexes spans, each extended by after.
func periodsOf(spans []span, after time.Duration) periods {
	all := reaching(spans)
	for i := range all {
		all[i].to += after
	}
	return periods{all}
}

// reach returns the latest end of the periods that began by a moment, and whether any did.
func (p periods) reach(by time.Duration) (time.Duration, bool) {
	begun := sort.Search(len(p.reaching), func(i int) bool { return p.reaching[i].from > by })
	if begun == 0 {
		return 0, false
	}
	return p.reaching[begun-1].to, true
}

// touch reports whether a period began by to and ended after from.
func (p periods) touch(from, to time.Duration) bool {
	end, begun := p.reach(to)
	return begun && from < end
}

// window narrows a scan of a list to the elements that may overlap an interval. The list may be in any order, but the
// closer it is to the order of time, the more is skipped.
type window struct {
	// latest[i] is the latest end in the list's [:i+1], and earliest[i] the earliest beginning in its [i:].
	latest, earliest []time.Duration
}

func windowOver[T any](list []T, spanOf func(T) span) window {
	w := window{make([]time.Duration, len(list)), make([]time.Duration, len(list))}
	for i, element := range list {
		s := spanOf(element)
		if w.earliest[i], w.latest[i] = s.from, s.to; i > 0 {
			w.latest[i] = max(s.to, w.latest[i-1])
		}
	}
	for i := len(list) - 2; i >= 0; i-- {
		w.earliest[i] = min(w.earliest[i], w.earliest[i+1])
	}
	return w
}

// first returns the index of the first element that ends at or after from.
func (w window) first(from time.Duration) int {
	first, _ := slices.BinarySearch(w.latest, from)
	return first
}

// begins reports whether an element at index i or later begins by a moment.
func (w window) begins(i int, by time.Duration) bool {
	return i < len(w.earliest) && w.earliest[i] <= by
}

// near returns a part of a window's list that holds all elements which overlap an interval, ends included.
func near[T any](list []T, w window, interval span) []T {
	first := w.first(interval.from)
	end := first
	for w.begins(end, interval.to) {
		end++
	}
	return list[first:end]
}
