package checker

import (
	"cmp"
	"slices"
	"sort"
	"time"
)

// joined sorts spans and merges those that overlap.
func joined(spans []span) []span {
	spans = slices.Clone(spans)
	slices.SortFunc(spans, func(a, b span) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To)) })
	var all []span
	for _, s := range spans {
		if n := len(all); n > 0 && s.From < all[n-1].To {
			all[n-1].To = max(all[n-1].To, s.To)
		} else {
			all = append(all, s)
		}
	}
	return all
}

// reaching sorts spans by start and replaces each end by the maximum end so far. This lets within use binary search.
func reaching(spans []span) []span {
	spans = slices.Clone(spans)
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.From, b.From) })
	for i := range spans[min(1, len(spans)):] {
		spans[i+1].To = max(spans[i+1].To, spans[i].To)
	}
	return spans
}

// periods answers in logarithmic time whether any of some half-open spans touches an interval.
type periods struct{ reaching []span }

// periodsOf indexes spans, each extended by after.
func periodsOf(spans []span, after time.Duration) periods {
	all := reaching(spans)
	for i := range all {
		all[i].To += after
	}
	return periods{all}
}

// reach returns the latest end of the periods that began by a moment, and whether any did.
func (p periods) reach(by time.Duration) (time.Duration, bool) {
	begun := sort.Search(len(p.reaching), func(i int) bool { return p.reaching[i].From > by })
	if begun == 0 {
		return 0, false
	}
	return p.reaching[begun-1].To, true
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
		if w.earliest[i], w.latest[i] = s.From, s.To; i > 0 {
			w.latest[i] = max(s.To, w.latest[i-1])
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
	first := w.first(interval.From)
	end := first
	for w.begins(end, interval.To) {
		end++
	}
	return list[first:end]
}
