package facts

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"time"
)

// Never is the return time of an unanswered operation. It may take effect at any time, or not at all.
const Never = time.Duration(math.MaxInt64)

// Span is an interval of true time.
type Span struct{ From, To time.Duration }

// Length returns the duration of the span.
func (s Span) Length() time.Duration { return s.To - s.From }

// Holds reports whether a moment lies in the span, its ends included.
func (s Span) Holds(t time.Duration) bool { return s.From <= t && t <= s.To }

// Overlaps reports whether two spans have a moment in common, their ends included.
func (s Span) Overlaps(other Span) bool { return s.From <= other.To && other.From <= s.To }

// Without subtracts others from s. The others must be sorted and disjoint.
func (s Span) Without(others []Span) []Span {
	var left []Span
	first := sort.Search(len(others), func(i int) bool { return others[i].To > s.From })
	for _, other := range others[first:] {
		if other.From >= s.To {
			break
		}
		if s.From < other.From {
			left = append(left, Span{s.From, other.From})
		}
		s.From = other.To
	}
	if s.From < s.To {
		left = append(left, s)
	}
	return left
}

// Clipped returns the part of s within another span. Its length is not positive if there is none.
func (s Span) Clipped(to Span) Span { return Span{max(s.From, to.From), min(s.To, to.To)} }

// TotalLength adds up the lengths of some spans.
func TotalLength(spans []Span) (total time.Duration) {
	for _, s := range spans {
		total += s.Length()
	}
	return total
}

// Within returns the parts of s that others cover. The others must be sorted and disjoint.
func (s Span) Within(others []Span) []Span { return s.Without(s.Without(others)) }

// Among returns the spans among others that overlap s. The others must be sorted and disjoint.
func (s Span) Among(others []Span) []Span {
	others = others[sort.Search(len(others), func(i int) bool { return others[i].To >= s.From }):]
	return others[:sort.Search(len(others), func(i int) bool { return others[i].From > s.To })]
}

// Within reports whether a single span contains [from, to]. Both the starts and the ends of the spans must ascend.
func Within(spans []Span, from, to time.Duration) bool {
	begun := sort.Search(len(spans), func(i int) bool { return spans[i].From > from })
	return begun > 0 && to <= spans[begun-1].To
}

// StartOf returns the start of the last span that begins by a moment, or else that of the first. The spans must be
// sorted, and there must be one.
func StartOf(spans []Span, moment time.Duration) time.Duration {
	return spans[sort.Search(len(spans)-1, func(i int) bool { return spans[i+1].From > moment })].From
}

// Between formats an interval: "12.000–12.034 s".
func Between(from, to time.Duration) string {
	if to == Never {
		return fmt.Sprintf("%.3f s, no answer", from.Seconds())
	}
	return fmt.Sprintf("%.3f–%.3f s", from.Seconds(), to.Seconds())
}

// Joined sorts spans and merges those that overlap.
func Joined(spans []Span) []Span {
	spans = slices.Clone(spans)
	slices.SortFunc(spans, func(a, b Span) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To)) })
	var all []Span
	for _, s := range spans {
		if n := len(all); n > 0 && s.From < all[n-1].To {
			all[n-1].To = max(all[n-1].To, s.To)
		} else {
			all = append(all, s)
		}
	}
	return all
}

// Extended returns the joined spans, each with some time added to its end.
func Extended(spans []Span, after time.Duration) (all []Span) {
	for _, s := range spans {
		all = append(all, Span{From: s.From, To: s.To + after})
	}
	return Joined(all)
}
