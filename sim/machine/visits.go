package machine

import (
	"math"
	"slices"
	"time"
)

// Most of a unit test happens within microseconds, so a time cannot say which passage of a site to delay. A process
// with a Testbed counts the visits of each site instead.

// VisitDelay delays the goroutine that makes one visit of a site.
type VisitDelay struct {
	// Site is a file with a line; see CheckSite.
	Site string
	// Visit counts from 1, over all goroutines. One call of the standard library can make several visits.
	Visit int
	For   time.Duration
}

// SiteVisits is a site that a program has reached.
type SiteVisits struct {
	Frame
	// Operation is what the first visit was about to do, such as "Mutex.Lock()".
	Operation string
	// Visits is at most 10,000. Later visits cannot be delayed.
	Visits int
}

const maxVisits = 10_000

// Visits is what a program has visited.
type Visits struct {
	// Sites is in the order of first visits.
	Sites []SiteVisits `json:"sites"`
	// Order holds the index in Sites of each visit, for the first MaxOrdered.
	Order []int `json:"order"`
}

// MaxOrdered limits Visits.Order.
const MaxOrdered = 50_000

// Visits returns the visits so far.
func (t *TestProbe) Visits() Visits { return Visits{t.Sites(), slices.Clip(t.order)} }

// visitedSite is a site with its delays.
type visitedSite struct {
	SiteVisits
	delays []VisitDelay
	index  int // in TestProbe.sites
}

// Sites returns the sites that the program has reached, in the order of their first visits.
func (t *TestProbe) Sites() (sites []SiteVisits) {
	for _, site := range t.sites {
		sites = append(sites, site.SiteVisits)
	}
	return sites
}

// publish makes the program report all its visits, and sets the cost of its clock reads.
func (t *TestProbe) publish() {
	p, cost := t.process, -clockRead
	p.putUint64(p.words+wordReads, uint64(cost))
	p.putUint64(p.words+wordSlow, allSites)
	if t.bed.Shuffle && p.int64(p.words+wordShuffle) == 0 {
		p.putUint64(p.words+wordShuffle, p.kernel.Random.Uint64()|1)
	}
}

// visit counts a visit of a point. Its results are those of Process.hit.
func (t *TestProbe) visit(v visit, at point) (delay time.Duration, skip int64) {
	if v.incidental && !slices.ContainsFunc(t.bed.Delays, func(d VisitDelay) bool { return at.frame.Matches(d.Site) }) {
		return 0, math.MaxInt64
	}
	site := t.byPC[v.pc]
	if site == nil {
		site = t.siteOf(at)
		t.byPC[v.pc] = site
	}
	if site.Visits == maxVisits {
		return 0, math.MaxInt64
	}
	site.Visits++
	if len(t.order) < MaxOrdered {
		t.order = append(t.order, site.index)
	}
	for _, d := range site.delays {
		if d.Visit == site.Visits {
			delay += d.For
		}
	}
	return delay, 0
}

// siteOf finds or adds the site of a point. A line has several points if it makes several calls, or is inlined.
func (t *TestProbe) siteOf(at point) *visitedSite {
	for _, site := range t.sites {
		if site.Line == at.frame.Line && site.File == at.frame.File {
			return site
		}
	}
	elsewhere := func(d VisitDelay) bool { return !at.frame.Matches(d.Site) }
	site := &visitedSite{
		SiteVisits{Frame: at.frame, Operation: at.operation}, slices.DeleteFunc(slices.Clone(t.bed.Delays), elsewhere),
		len(t.sites),
	}
	t.sites = append(t.sites, site)
	return site
}
