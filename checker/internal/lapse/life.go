package lapse

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/reach"
	"muster/model"
)

// This file says what the client of an ephemeral instance wants lists to show, whatever the faults. Package allowed
// says what they may show instead.

// life holds that wish. The spans of each field are sorted and disjoint:
//
//	client   register   disable   enable   dies     resumes   deregister
//	live            ====               ====                ===
//	dead                                   =========
//	gone                                                               ====
type life struct {
	// owner is the client that first registered the instance.
	owner string
	// The instance must be listed in live, and as healthy in healthy.
	live, healthy []facts.Span
	// It is deregistered in gone, and has no living client in dead.
	gone, dead []facts.Span
	// skipped are the periods in which its owner ran, and skipped heartbeats on purpose.
	skipped []facts.Span
}

// SkippedHeartbeats returns the owner of an instance, and when it skipped heartbeats on purpose.
func SkippedHeartbeats(in history.Input, id facts.InstanceID) (owner string, gaps []facts.Span) {
	l := lifeOf(in, allowed.Of(in).Instance(id, true))
	return l.owner, l.skipped
}

// lifeOf returns the life of an ephemeral instance. It has no owner if nobody registered it.
func lifeOf(in history.Input, i *allowed.Instance) (l life) {
	first := slices.IndexFunc(i.Actions, func(a facts.Action) bool { return a.Call == model.Register })
	if first < 0 {
		return l
	}
	m, tried, end := allowed.Of(in), attemptsOf(in)[i.ID], in.End()
	l.owner = i.Actions[first].Client
	absent := m.Deaths()
	if m.Load.Variety.Lapses && !m.UsesConnection(l.owner) {
		absent = withSkippedHeartbeats(in, absent, l.owner, i.Actions, heartbeatGaps(i.Actions, tried, end))
		l.skipped = absent[l.owner][len(m.Deaths()[l.owner]):]
	}
	while := func(holds func(allowed.States) bool) []facts.Span {
		return i.Periods(0, func(horizon, answered time.Duration) bool {
			return holds(m.Intended(i, horizon, answered))
		})
	}
	disabled, unhealthy := while(allowed.States.MayBeDisabled), while(allowed.States.MayBeUnhealthy)
	for _, period := range livePeriods(i.Actions, tried.removals, absent, end) {
		l.live = append(l.live, period.Without(disabled)...)
	}
	for _, period := range l.live {
		l.healthy = append(l.healthy, period.Without(unhealthy)...)
	}
	l.gone = facts.Joined(gonePeriods(i.Actions, end))
	if m.UsesConnection(l.owner) { // the connection is its sign of life, and outlasts a failed deregistration
		tried.removals = nil
	}
	l.dead = deadPeriods(i.Actions, absent[l.owner], tried.removals, l.gone, end)
	return l
}

// attempts holds when a client sent the heartbeats and the deregistrations of an instance, in order. Failed ones count
// too, because they show what the client wanted.
type attempts struct {
	heartbeats []time.Duration
	removals   []facts.Span
}

func attemptsOf(in history.Input) map[facts.InstanceID]attempts {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) map[facts.InstanceID]attempts {
		all := map[facts.InstanceID]attempts{}
		for _, o := range in.Operations() {
			removes := o.Invoked.Call == model.Deregister && o.Invoked.Ephemeral
			if o.Invoked.Instance == nil || !removes && o.Invoked.Call != model.Heartbeat {
				continue
			}
			a := history.ActionOf(o)
			tried := all[a.ID]
			if removes {
				tried.removals = append(tried.removals, facts.Span{From: a.Invoked, To: a.Returned})
			} else {
				tried.heartbeats = append(tried.heartbeats, a.Invoked)
			}
			all[a.ID] = tried
		}
		return all
	})
}

// withSkippedHeartbeats returns the absences of an instance's clients, and adds the gaps in which its owner skipped
// heartbeats on purpose: it ran for so long that one was overdue, and the instance could turn unhealthy. The history
// has no event for that; see model.Variety.Lapses.
func withSkippedHeartbeats(
	in history.Input, absent map[string][]facts.Span, owner string, actions []facts.Action, gaps []facts.Span,
) map[string][]facts.Span {
	all := map[string][]facts.Span{}
	load := reach.Of(in).Load
	for _, a := range actions {
		all[a.Client] = slices.Clip(absent[a.Client])
	}
	stopped := slices.Clone(absent[owner])
	for _, s := range history.WorkloadStops(in) {
		if history.HitsClient(in.Run, s, owner) {
			stopped = append(stopped, facts.Span{From: s.At, To: cmp.Or(s.Until, facts.Never)})
		}
	}
	stopped = facts.Joined(stopped)
	for _, gap := range gaps {
		ran := facts.TotalLength(gap.Without(stopped))
		if ran >= max(in.Bounds.UnhealthyAfter, load.BeatInterval+load.TimeoutOf(owner)) {
			all[owner] = append(all[owner], gap)
		}
	}
	return all
}

// heartbeatGaps returns the periods from each acknowledged heartbeat to the next request for its instance.
func heartbeatGaps(actions []facts.Action, tried attempts, end time.Duration) (gaps []facts.Span) {
	heartbeats, removals := tried.heartbeats, tried.removals
	for _, a := range actions {
		if a.Call != model.Heartbeat || !a.Acknowledged() {
			continue
		}
		next := min(end, nextSign(actions, a.Invoked))
		if at, _ := slices.BinarySearch(heartbeats, a.Invoked+1); at < len(heartbeats) {
			next = min(next, heartbeats[at])
		}
		isLater := func(i int) bool { return removals[i].From > a.Invoked }
		if at := sort.Search(len(removals), isLater); at < len(removals) {
			next = min(next, removals[at].From)
		}
		if next > a.Returned {
			gaps = append(gaps, facts.Span{From: a.Returned, To: next})
		}
	}
	return gaps
}

// livePeriods returns when an ephemeral instance must be listed: from an acknowledged registration until the next
// attempt to deregister it. An absence of its client interrupts that, until the next acknowledged sign of life.
func livePeriods(
	actions []facts.Action, removals []facts.Span, absent map[string][]facts.Span, end time.Duration,
) []facts.Span {
	registered := map[string][]facts.Span{}
	var removingUntil time.Duration
	for _, a := range actions {
		if a.Call != model.Register || !a.Acknowledged() {
			continue
		}
		for ; len(removals) > 0 && removals[0].From < a.Invoked; removals = removals[1:] {
			removingUntil = max(removingUntil, removals[0].To)
		}
		period := facts.Span{From: a.Returned, To: end}
		if len(removals) > 0 {
			period.To = removals[0].From
		}
		if removingUntil <= a.Invoked && period.Length() > 0 {
			registered[a.Client] = append(registered[a.Client], period)
		}
	}
	var live []facts.Span
	for client, periods := range registered {
		var excused []facts.Span
		for _, s := range absent[client] {
			excused = append(excused, facts.Span{From: s.From, To: history.HeardAgain(actions, s.To)})
		}
		excused = facts.Joined(excused)
		for _, period := range facts.Joined(periods) {
			live = append(live, period.Without(excused)...)
		}
	}
	return facts.Joined(live)
}

// gonePeriods returns when an ephemeral instance is deregistered: from an acknowledged deregistration until the next
// registration.
func gonePeriods(actions []facts.Action, end time.Duration) (gone []facts.Span) {
	next := 0 // the first registration that was not over before the deregistration
	for _, a := range actions {
		if a.Call != model.Deregister || !a.Acknowledged() {
			continue
		}
		for ; next < len(actions); next++ {
			if actions[next].Call == model.Register && actions[next].Returned > a.Invoked {
				break
			}
		}
		period := facts.Span{From: a.Returned, To: end}
		if next < len(actions) {
			period.To = actions[next].Invoked
		}
		if period.Length() > 0 {
			gone = append(gone, period)
		}
	}
	return gone
}

// deadPeriods returns when an instance has no living client, although it is not known to be deregistered. That is so
// during the client's absences, and after a deregistration that failed.
func deadPeriods(actions []facts.Action, absent, removals, gone []facts.Span, end time.Duration) (dead []facts.Span) {
	for _, s := range absent {
		if history.LastSign(actions, s.From) != nil && !facts.Within(gone, s.From, s.From) {
			dead = append(dead, facts.Span{From: s.From, To: min(s.To, nextSign(actions, s.From))})
		}
	}
	for _, removal := range removals {
		if history.LastSign(actions, removal.From) != nil && !facts.Within(gone, removal.To, removal.To) {
			silence := facts.Span{From: removal.To, To: min(end, nextSign(actions, removal.From))}
			dead = append(dead, silence.Without(gone)...)
		}
	}
	return facts.Joined(dead)
}

// nextSign returns when the first sign of life of an instance was sent after a moment, or never.
func nextSign(actions []facts.Action, after time.Duration) time.Duration {
	for _, a := range actions[facts.Sent(actions, after):] {
		if facts.SignOfLife(a) {
			return a.Invoked
		}
	}
	return facts.Never
}

// addEnds counts those deaths and deregistrations of an instance that a list could show. No list shows those of an
// instance that must be disabled then, unless a dead one is enabled afterwards.
func (all *Lists) addEnds(m *allowed.Model, i *allowed.Instance, l life) {
	isDisabled := func(at time.Duration) bool { return m.Intended(i, at, at).MustBeDisabled() }
	for _, dead := range l.dead {
		enables := func(a facts.Action) bool {
			return a.Call == model.Update && a.Acknowledged() && a.Instance.Enabled && dead.Holds(a.Returned)
		}
		if !isDisabled(dead.From) || slices.ContainsFunc(i.Actions, enables) {
			all.Deaths = append(all.Deaths, Death{l.owner, dead.From})
		}
	}
	for _, gone := range l.gone {
		ends := func(a facts.Action) bool { return a.Call == model.Deregister && a.Returned == gone.From }
		if at := slices.IndexFunc(i.Actions, ends); at < 0 || !isDisabled(i.Actions[at].Invoked-1) {
			all.Deregistrations++
		}
	}
}
