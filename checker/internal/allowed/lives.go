package allowed

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model"
	"muster/model/run"
)

// IsAlive reports whether a client lives throughout a period. It is dead while it is silent, or its machine is down.
// One that is paused or cut off is alive.
func (m *Model) IsAlive(client string, period facts.Span) bool {
	return len(period.Among(m.deaths[client])) == 0
}

// Life holds what the client of an ephemeral instance wants lists to show, whatever the faults. The spans of each
// field are sorted and disjoint:
//
//	client   register   disable   enable   dies     resumes   deregister
//	Live            ====               ====                ===
//	Dead                                   =========
//	Gone                                                               ====
type Life struct {
	// LivePeriods are the periods in which it must be listed, and HealthyPeriods those in which it must be listed as
	// healthy.
	LivePeriods, HealthyPeriods []facts.Span
	// GonePeriods are the periods in which it is deregistered, and DeadPeriods those in which it has no living client.
	GonePeriods, DeadPeriods []facts.Span
}

// LivesOf returns the client that first registered an ephemeral instance, or "", and two versions of its life. In
// exact, a list has no time to follow a change. In bounded it has the registry's bounds, after which a dead instance is
// in GonePeriods.
func LivesOf(in history.Input, i *Instance) (owner string, exact, bounded Life) {
	type removalsKey struct{}
	type heartbeatsKey struct{}
	m := Of(in)
	own := i.Actions
	end := in.End()
	first := slices.IndexFunc(own, func(a facts.Action) bool { return a.Call == model.Register })
	if first < 0 {
		return "", exact, bounded
	}
	removals := history.Cached(in, removalsKey{}, deregistrationAttempts)[i.ID]
	heartbeats := history.Cached(in, heartbeatsKey{}, heartbeatAttempts)[i.ID]
	owner = own[first].Client
	absent := m.deaths
	if m.Load.Variety.Lapses && !m.UsesConnection(owner) {
		absent = withSkippedHeartbeats(in, absent, owner, own, heartbeatGaps(own, removals, heartbeats, end))
	}
	lifeWith := func(allowance time.Duration) (l Life) {
		disabled, unhealthy := m.WithheldPeriods(i, allowance)
		for _, period := range livePeriods(own, removals, absent, end, allowance) {
			l.LivePeriods = append(l.LivePeriods, period.Without(disabled)...)
		}
		for _, period := range l.LivePeriods {
			l.HealthyPeriods = append(l.HealthyPeriods, period.Without(unhealthy)...)
		}
		l.GonePeriods = facts.Joined(gonePeriods(own, end, allowance))
		return l
	}
	exact = lifeWith(0)
	bounded = lifeWith(in.Bounds.Sync)
	bounded.GonePeriods = facts.Joined(append(bounded.GonePeriods, expiredPeriods(own, absent[owner], in.Bounds)...))
	if m.UsesConnection(owner) { // the connection is its sign of life, and outlasts a failed deregistration
		removals = nil
		heartbeats = nil
	}
	exact.DeadPeriods = deadPeriods(own, absent[owner], removals, heartbeats, exact.GonePeriods, end)
	return owner, exact, bounded
}

// WithheldPeriods returns the periods in which clients want an instance to be disabled, and to be unhealthy. Each lasts
// until an allowance after the write that ends it.
func (m *Model) WithheldPeriods(i *Instance, allowance time.Duration) (disabled, unhealthy []facts.Span) {
	while := func(holds func(States) bool) []facts.Span {
		return i.Periods(allowance, func(horizon, answered time.Duration) bool {
			return holds(m.Intended(i, horizon, answered))
		})
	}
	return while(States.MayBeDisabled), while(States.MayBeUnhealthy)
}

// heartbeatAttempts returns when clients sent the heartbeats of each instance, in order. Failed ones count too.
func heartbeatAttempts(in history.Input) map[facts.InstanceID][]time.Duration {
	attempts := map[facts.InstanceID][]time.Duration{}
	for _, o := range in.Operations() {
		if o.Invoked.Call == model.Heartbeat && o.Invoked.Instance != nil {
			id := facts.InstanceID{Service: o.Invoked.Service, Key: history.InCluster(*o.Invoked.Instance).Key()}
			attempts[id] = append(attempts[id], o.Invoked.T)
		}
	}
	return attempts
}

// deregistrationAttempts returns when clients tried to deregister each ephemeral instance, in order. Failed attempts
// count too, because the client has then stopped its heartbeats.
func deregistrationAttempts(in history.Input) map[facts.InstanceID][]facts.Span {
	attempts := map[facts.InstanceID][]facts.Span{}
	for _, o := range in.Operations() {
		if o.Invoked.Call == model.Deregister && o.Invoked.Ephemeral && o.Invoked.Instance != nil {
			a := history.ActionOf(o)
			attempts[a.ID] = append(attempts[a.ID], facts.Span{From: a.Invoked, To: a.Returned})
		}
	}
	return attempts
}

// clientDeaths returns Model.deaths.
func clientDeaths(in history.Input) map[string][]facts.Span {
	end := in.End()
	absent := facts.Silences(in.History, end)
	stops := slices.DeleteFunc(history.WorkloadStops(in), func(s run.Injection) bool {
		return !s.Kind.NeedsBoot()
	})
	if len(stops) == 0 {
		return absent
	}
	_, clients := facts.Grouped(in.Operations(), func(o *model.Operation) string { return o.Invoked.Client },
		strings.Compare)
	for _, s := range stops {
		for _, client := range clients {
			if history.HitsClient(in.Run, s, client) {
				absent[client] = facts.Joined(append(absent[client], facts.Span{From: s.At, To: cmp.Or(s.Until, end)}))
			}
		}
	}
	return absent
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
		var ran time.Duration
		for _, part := range gap.Without(stopped) {
			ran += part.Length()
		}
		if ran >= max(in.Bounds.UnhealthyAfter, load.BeatInterval+load.TimeoutOf(owner)) {
			all[owner] = append(all[owner], gap)
		}
	}
	return all
}

// heartbeatGaps returns the periods from each acknowledged heartbeat to the next request for its instance.
func heartbeatGaps(
	actions []facts.Action, removals []facts.Span, heartbeats []time.Duration, end time.Duration,
) (gaps []facts.Span) {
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

// livePeriods returns when an ephemeral instance must be listed: from an allowance after an acknowledged registration
// until the next attempt to deregister it. An absence of its client interrupts that, until the allowance after the next
// acknowledged sign of life.
func livePeriods(
	actions []facts.Action, removals []facts.Span, absent map[string][]facts.Span, end, allowance time.Duration,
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
		period := facts.Span{From: a.Returned + allowance, To: end}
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
			excused = append(excused, facts.Span{From: s.From, To: HeardAgain(actions, s.To) + allowance})
		}
		excused = facts.Joined(excused)
		for _, period := range facts.Joined(periods) {
			live = append(live, period.Without(excused)...)
		}
	}
	return facts.Joined(live)
}

// gonePeriods returns when an ephemeral instance is deregistered: from an allowance after an acknowledged
// deregistration until the next registration.
func gonePeriods(actions []facts.Action, end, allowance time.Duration) (gone []facts.Span) {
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
		period := facts.Span{From: a.Returned + allowance, To: end}
		if next < len(actions) {
			period.To = actions[next].Invoked
		}
		if period.Length() > 0 {
			gone = append(gone, period)
		}
	}
	return gone
}

// expiredPeriods returns when the client of an instance has been absent for so long that the instance must be gone.
func expiredPeriods(actions []facts.Action, absent []facts.Span, bounds history.Bounds) (gone []facts.Span) {
	for _, s := range absent {
		due := facts.Span{From: s.From + bounds.RemovedAfter + bounds.ExpirySlack, To: s.To}
		if last := history.LastSign(actions, s.To-1); last != nil && last.Invoked <= s.From && due.Length() > 0 {
			gone = append(gone, due)
		}
	}
	return gone
}

// deadPeriods returns when an instance has no living client, although it is not known to be deregistered. That is so
// during the client's absences, counted from the last heartbeat that it sent, and after a deregistration that failed.
// Without heartbeats, an absence counts from its start.
func deadPeriods(actions []facts.Action, absent, removals []facts.Span, heartbeats []time.Duration, gone []facts.Span,
	end time.Duration,
) (dead []facts.Span) {
	for _, s := range absent {
		last := history.LastSign(actions, s.From)
		if last == nil || facts.Within(gone, s.From, s.From) {
			continue
		}
		s.To = min(s.To, nextSign(actions, s.From))
		if sent, _ := slices.BinarySearch(heartbeats, s.From+1); sent > 0 {
			s.From = max(heartbeats[sent-1], last.Invoked)
		}
		dead = append(dead, s)
	}
	for _, removal := range removals {
		if facts.Within(gone, removal.To, removal.To) || history.LastSign(actions, removal.From) == nil {
			continue
		}
		silence := facts.Span{From: removal.To, To: min(end, nextSign(actions, removal.From))}
		dead = append(dead, silence.Without(gone)...)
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

// HeardAgain returns when the registry first answered a sign of life of an instance after a moment; far in the future
// if it did not.
func HeardAgain(actions []facts.Action, after time.Duration) time.Duration {
	first := facts.Never / 2 // so that adding a bound does not overflow
	for _, a := range actions[facts.Sent(actions, after-1):] {
		if a.Invoked >= first {
			break
		}
		if facts.SignOfLife(a) && a.Acknowledged() {
			first = min(first, a.Returned)
		}
	}
	return first
}

// Listable returns how many of the deaths and deregistrations in an instance's exact life a list could show. No list
// shows those of an instance that must be disabled then, unless a dead one is enabled afterwards.
func (m *Model) Listable(i *Instance, owner string, exact Life) (deaths []facts.Death, deregistrations int) {
	isDisabled := func(at time.Duration) bool { return m.Intended(i, at, at).mustBeDisabled() }
	for _, dead := range exact.DeadPeriods {
		died := dead.From
		if absences := dead.Among(m.deaths[owner]); len(absences) > 0 {
			died = max(died, absences[0].From) // the period begins earlier, with its last heartbeat
		}
		enables := func(a facts.Action) bool {
			return a.Call == model.Update && a.Acknowledged() && a.Instance.Enabled && a.Returned > died &&
				a.Returned < dead.To
		}
		if !isDisabled(died) || slices.ContainsFunc(i.Actions, enables) {
			deaths = append(deaths, facts.Death{Client: owner, At: died})
		}
	}
	for _, gone := range exact.GonePeriods {
		ends := func(a facts.Action) bool { return a.Call == model.Deregister && a.Returned == gone.From }
		if at := slices.IndexFunc(i.Actions, ends); at < 0 || !isDisabled(i.Actions[at].Invoked-1) {
			deregistrations++
		}
	}
	return deaths, deregistrations
}
