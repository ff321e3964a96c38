package allowed

import (
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/internal/reach"
)

// minRetention is Bounds.Retained for nodes that count from different moments.
func minRetention(g *reach.Groups) time.Duration { return g.Bounds.Retained - 5*time.Second }

// vacancy holds the periods in which something may have been unused for long enough that Nacos expires its data.
type vacancy struct {
	gaps []facts.Span
	// retention is how long that takes.
	retention time.Duration
}

// vacancies returns the gaps in present that last for retained.
func vacancies(present []facts.Span, retention time.Duration) vacancy {
	short := func(gap facts.Span) bool { return gap.Length() < retention }
	return vacancy{slices.DeleteFunc(facts.Span{From: 0, To: facts.Never}.Without(present), short), retention}
}

// mayExpire reports whether one of the gaps reaches into a period, and has lasted long enough by its end. Counting
// starts no earlier than since.
func (v vacancy) mayExpire(since time.Duration, during facts.Span) bool {
	first := sort.Search(len(v.gaps), func(i int) bool { return v.gaps[i].To >= during.From })
	for _, gap := range v.gaps[first:] {
		if gap.From > during.To {
			break
		}
		if min(gap.To, during.To)-max(gap.From, since) >= v.retention {
			return true
		}
	}
	return false
}
