package checker

import (
	"cmp"
	"slices"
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

// extended returns the joined spans, each with some time added to its end.
func extended(spans []span, after time.Duration) (all []span) {
	for _, s := range spans {
		all = append(all, span{From: s.From, To: s.To + after})
	}
	return joined(all)
}
