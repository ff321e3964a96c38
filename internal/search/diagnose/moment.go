package diagnose

import (
	"cmp"
	"time"

	"muster/model/explanation"
)

const (
	// precision is how closely the moment is determined.
	precision = 50 * time.Millisecond
	// maxProbes limits the times that are tried.
	maxProbes = 24
)

// findMoment bisects the time before the failure. A time counts as certain if a variation with each change fails. That
// may be chance, so the final time gets a second set, and the search resumes if one of those passes.
func (q *Inquiry[L]) findMoment() {
	for at, confirming, probes := time.Duration(0), false, 0; probes < maxProbes && q.more(); probes++ {
		usable := len(q.variations)
		passed := q.vary(true, at)
		q.Moment = momentOf(q.variations, q.Shown)
		if confirming && !passed {
			return
		}
		m := cmp.Or(q.Moment, &explanation.Moment{Certain: q.Shown})
		if len(q.variations) > usable { // otherwise all have failed in other ways, so a later time is next
			at = m.Avoidable
		}
		at = ((at + m.Certain) / 2).Truncate(time.Millisecond)
		if confirming = m.Certain-m.Avoidable <= precision; confirming {
			at = m.Certain
		}
		if at >= q.Shown {
			return
		}
	}
}

// momentOf returns the moment that variations show, or nil if there are none.
func momentOf(variations []variation, shown time.Duration) *explanation.Moment {
	if len(variations) == 0 {
		return nil
	}
	m, passed := explanation.Moment{Certain: shown}, time.Duration(-1)
	for _, v := range variations {
		if !v.fails {
			passed = max(passed, v.at)
		}
	}
	for _, v := range variations {
		if v.at > passed {
			m.Certain = min(m.Certain, v.at)
			m.After.Add(v.fails)
		} else {
			m.Before.Add(v.fails)
		}
	}
	m.Avoidable = max(passed, 0)
	return &m
}
