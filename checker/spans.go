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
