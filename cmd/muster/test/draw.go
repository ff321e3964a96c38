package test

import (
	"math/bits"
	"math/rand/v2"
	"slices"
	"time"

	"muster/internal/search"
	"muster/sim/machine"
)

// draw returns a case whose delays add up to level at most. It delays sites that an earlier run has reached, and
// prefers those that were tried least.
func draw(corpus *search.Corpus[Case, entry], seed uint64, level time.Duration, random *rand.Rand) Case {
	parent, c := corpus.Parent(random, func(entry) float64 { return 1 }), Case{Seed: seed}
	if total := parent.Load.Total(); total > 0 && total < level && random.IntN(2) == 0 {
		// The parent has reached something new, perhaps only through its delays.
		c = Case{Seed: parent.Seed, Load: slices.Clone(parent.Load)}
	}
	// Most races need one delay. But short delays seldom hide each other, so a run can try many.
	var added Delays
	for range 1 << random.IntN(min(bits.Len(uint(len(parent.sites))), 6)) {
		site := search.Weighted(random, parent.sites, func(site machine.SiteVisits) float64 {
			tried := float64(1 + corpus.Tried[trait(site.Site(), level)])
			return float64(bits.Len(uint(site.Visits))) / (tried * tried)
		})
		visit := drawVisit(site.Visits, corpus.Tried[trait(site.Site(), level)], random)
		added = append(added, machine.VisitDelay{Site: site.Site(), Visit: visit})
	}
	// Unequal lengths let one delayed goroutine overtake another.
	left := level - c.Load.Total()
	for i, d := range added {
		share := left / time.Duration(min(len(added)-i, 6))
		if d.For = twoDigits(share - time.Duration(random.Int64N(int64(share*3/4)+1))); d.For > 0 {
			c.Load, left = append(c.Load, d), left-d.For
		}
	}
	return c
}

// drawVisit chooses among the visits of a site that has had a number of delays. Start-up and shutdown have the most
// races, so the first and the last visit take turns with random ones, which are mostly near those two.
func drawVisit(visits, tried int, random *rand.Rand) int {
	distance := 0
	if tried%6 >= 2 {
		distance = random.IntN(min(visits, 2<<random.IntN(bits.Len(uint(visits)))))
	}
	if tried%2 == 0 {
		return 1 + distance
	}
	return visits - distance
}

// twoDigits rounds a duration down to two significant digits.
func twoDigits(d time.Duration) time.Duration {
	if d < 100 {
		return d
	}
	return 10 * twoDigits(d/10)
}

func trait(site string, level time.Duration) string { return level.String() + " " + site }
