package allowed

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
)

// Most lists repeat the one before. A check depends on the time of its list only through comparisons with a few
// moments, the turns. So a repeated list needs no new checks until the next turn:
//
//	register    [--]<- Sync ->|                                  deregister [--]<- Sync ->|
//	turns       ^             ^                                             ^             ^
//	lists         a    a    a    a    a    a    a    a    a    a    a    a     a    -    -    -    -
//	checked       x    x    x    x                                             x    x    x    x
//
// A heartbeat that comes in time is no turn, because it only moves deadlines that have not passed. Code that compares
// the time of a list with a further moment must add that moment here.

// SteadyUntil returns a moment before which the viewer's repeats of a list of ephemeral instances have the same
// outcomes as its checks, none of which may have a mismatch. It may be before the list's answer.
func (m *Model) SteadyUntil(l *List, checks []Check) time.Duration {
	until := facts.Never
	if next := m.At(l.Asked) + 1; next < len(m.Epochs) {
		until = m.Epochs[next].From
	}
	if l.Pushed() {
		catchingUp := m.CatchUpPeriods(l.Client, l.Service)
		until = min(until, nextBound(m.ClientLosses, l.Asked), nextBound(catchingUp, l.Asked))
	}
	// Settings and overrides can expire at many moments.
	if s := m.Services[l.Service]; s != nil {
		until = min(until, s.Settings.firstSent())
	}
	for n := range checks {
		c := &checks[n]
		i := c.Instance
		isOnTime := c.IsRecent() && i.Promises.UnhealthyAfter <= i.Promises.RemovedAfter
		if len(c.States.Writes) > 0 && !isOnTime {
			return l.Asked
		}
		if i.turns == nil {
			i.turns = m.turnsOf(i)
		}
		next, _ := slices.BinarySearch(i.turns, l.Asked)
		until = min(until, i.turns[next], i.Overrides.firstSent())
	}
	return until
}

// IsRecent reports whether the instance's last sign of life is at most UnhealthyAfter old.
func (c *Check) IsRecent() bool {
	last := history.LastSign(c.Instance.Actions, c.List.Answered)
	return last != nil && c.List.Answered <= last.Invoked+c.Instance.Promises.UnhealthyAfter
}

// turnsOf returns the sorted turns of an ephemeral instance. The last is never.
func (m *Model) turnsOf(i *Instance) []time.Duration {
	turns := []time.Duration{facts.Never}
	for _, w := range i.Registrations.Writes {
		turns = append(turns, w.Invoked, m.Due(w), w.Invoked+i.MinRemovalAge)
	}
	for _, l := range slices.Concat(slices.Concat(i.leases, i.OwnLeases)...) {
		turns = append(turns, l.From, l.To, l.pushedAt,
			m.Soonest(l.sign.Invoked, i.Promises.UnhealthyAfter), m.Soonest(l.sign.Invoked, i.MinRemovalAge))
	}
	client, recentUntil := "", reach.LongAgo
	for n := range i.Actions {
		a := &i.Actions[n]
		if !facts.SignOfLife(*a) {
			continue
		}
		if a.Invoked > recentUntil || a.Client != client {
			turns = append(turns, recentUntil, a.Invoked)
		}
		if a.Client != client {
			for _, death := range m.deaths[a.Client] {
				turns = append(turns, death.From, death.To)
			}
		}
		client = a.Client
		recentUntil = a.Invoked + i.Promises.UnhealthyAfter
	}
	turns = append(turns, recentUntil)
	slices.Sort(turns)
	return slices.Clone(slices.Compact(turns))
}

// nextBound returns the first start or end of sorted and disjoint spans from a moment on, or never.
func nextBound(spans []facts.Span, from time.Duration) time.Duration {
	switch next := (facts.Span{From: from, To: facts.Never}).Among(spans); {
	case len(next) == 0:
		return facts.Never
	case next[0].From < from:
		return next[0].To
	default:
		return next[0].From
	}
}

// firstSent returns when the first write was sent, or never.
func (l *Timeline) firstSent() time.Duration {
	if len(l.Writes) == 0 {
		return facts.Never
	}
	return l.Writes[0].Invoked
}
