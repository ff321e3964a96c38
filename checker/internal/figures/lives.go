package figures

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"muster/checker/internal/history"
	"muster/checker/internal/reach"
	"muster/internal/base/facts"
	"muster/model"
	"muster/model/run"
)

// life holds the periods in which an ephemeral instance is live, deregistered and dead, as its client sees it. The
// spans of each are sorted and disjoint.
type life struct{ live, gone, dead []facts.Span }

// rule judges lists by the periods.
func (l life) rule(id facts.InstanceID) flawRule {
	find := finder(id.Key)
	return func(v *facts.View) facts.Flaw {
		switch listed := find(v); {
		case listed == nil && facts.Within(l.live, v.Asked, v.Answered):
			return facts.FlawMissing
		case listed == nil:
		case !listed.Healthy && facts.Within(l.live, v.Asked, v.Answered):
			return facts.FlawUnhealthy
		case facts.Within(l.gone, v.Asked, v.Answered):
			return facts.FlawLingering
		case facts.Within(l.dead, v.Asked, v.Answered):
			return facts.FlawDead
		}
		return facts.FlawNone
	}
}

// periodOf returns the period that makes a flawed list wrong. The flaw decides which, because a client is still live
// between its last heartbeat and its death.
func (l life) periodOf(id facts.InstanceID) func(*facts.View) facts.Span {
	flawIn := l.rule(id)
	return func(v *facts.View) facts.Span {
		periods := l.live
		switch flawIn(v) {
		case facts.FlawNone:
			return v.During()
		case facts.FlawLingering:
			periods = l.gone
		case facts.FlawDead:
			periods = l.dead
		}
		return facts.Span{From: v.Asked, To: v.Asked}.Among(periods)[0]
	}
}

// versions are the registrations and changes of an ephemeral instance, in the order of their invocation.
type versions []facts.Action

// versionsOf omits what follows a registration after a change. An operator's change may override later registrations,
// so their effect on a list is not known.
func versionsOf(actions []facts.Action) (all versions) {
	changed := false
	for _, a := range actions {
		if changed && a.Call == model.Register {
			return append(all, facts.Action{Invoked: a.Invoked}) // it is never acknowledged, and so allows any values
		}
		if a.Call == model.Register || a.Call == model.Update {
			all, changed = append(all, a), a.Call == model.Update
		}
	}
	return all
}

// replaced returns when a later write was acknowledged than the last one with a listed instance's values. It returns
// never if none was, or if the list may show any write.
func (all versions) replaced(listed *model.Instance, v *facts.View) time.Duration {
	sent := all[:facts.Sent(all, v.Answered)]
	for i := len(sent) - 1; listed != nil && i >= 0 && sent[i].Call != ""; i-- {
		if w := &sent[i]; w.Instance.Weight == listed.Weight &&
			history.SameMetadata(w.Instance.Metadata, listed.Metadata) {
			for _, later := range sent[i+1:] {
				if later.Acknowledged() && later.Invoked >= w.Effective() {
					return later.Returned
				}
			}
			break
		}
	}
	return facts.Never
}

// rule finds the lists that show an instance with values that an acknowledged write has replaced.
func (all versions) rule(id facts.InstanceID) flawRule {
	find := finder(id.Key)
	return func(v *facts.View) facts.Flaw {
		if all.replaced(find(v), v) < v.Asked {
			return facts.FlawOutdated
		}
		return facts.FlawNone
	}
}

func (all versions) periodOf(id facts.InstanceID) func(*facts.View) facts.Span {
	return func(v *facts.View) facts.Span {
		return facts.Span{From: all.replaced(finder(id.Key)(v), v), To: facts.Never}
	}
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

// clientAbsences returns the periods in which each client was dead: silent, or on a machine that was down. A client
// that is paused or cut off is alive.
func clientAbsences(in history.Input, end time.Duration) map[string][]facts.Span {
	absent := facts.Silences(in.History, end)
	stops := slices.DeleteFunc(history.WorkloadStops(in), func(s run.Injection) bool {
		return !facts.NeedsBoot(s.Kind)
	})
	if len(stops) == 0 {
		return absent
	}
	_, clients := facts.Grouped(in.Operations(), func(o *model.Operation) string { return o.Invoked.Client },
		strings.Compare)
	for _, s := range stops {
		for _, client := range clients {
			if history.HitsClient(in.Run, s, client) {
				absent[client] = append(absent[client], facts.Span{From: s.At, To: cmp.Or(s.Until, end)})
			}
		}
	}
	return absent
}

// withLapses returns the absences of an instance's clients, and adds those gaps in its owner's heartbeats that are
// lapses: the owner ran for so long that a heartbeat was overdue, and the instance could turn unhealthy. The history
// has no event for a lapse; see model.Variety.Lapses.
func withLapses(
	in history.Input, absent map[string][]facts.Span, owner string, actions []facts.Action, gaps []facts.Span,
) map[string][]facts.Span {
	all, load := map[string][]facts.Span{}, reach.Of(in).Load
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
		if ran >= max(in.Bounds.UnhealthyAfter, load.BeatInterval+load.Timeout) {
			all[owner] = append(all[owner], gap)
		}
	}
	return all
}

// heartbeatGaps returns the periods from each acknowledged heartbeat to the next request for its instance.
func heartbeatGaps(
	actions []facts.Action, offs []facts.Span, heartbeats []time.Duration, end time.Duration,
) (gaps []facts.Span) {
	for _, a := range actions {
		if a.Call != model.Heartbeat || !a.Acknowledged() {
			continue
		}
		next := min(end, nextSign(actions, a.Invoked))
		if at, _ := slices.BinarySearch(heartbeats, a.Invoked+1); at < len(heartbeats) {
			next = min(next, heartbeats[at])
		}
		if at := sort.Search(len(offs), func(i int) bool { return offs[i].From > a.Invoked }); at < len(offs) {
			next = min(next, offs[at].From)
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
	actions []facts.Action, offs []facts.Span, absent map[string][]facts.Span, end, allowance time.Duration,
) []facts.Span {
	registered := map[string][]facts.Span{}
	var offUntil time.Duration
	for _, a := range actions {
		if a.Call != model.Register || !a.Acknowledged() {
			continue
		}
		for ; len(offs) > 0 && offs[0].From < a.Invoked; offs = offs[1:] {
			offUntil = max(offUntil, offs[0].To)
		}
		period := facts.Span{From: a.Returned + allowance, To: end}
		if len(offs) > 0 {
			period.To = offs[0].From
		}
		if offUntil <= a.Invoked && period.Length() > 0 {
			registered[a.Client] = append(registered[a.Client], period)
		}
	}
	var live []facts.Span
	for client, periods := range registered {
		var excused []facts.Span
		for _, s := range absent[client] {
			excused = append(excused, facts.Span{From: s.From, To: heardAgain(actions, s.To) + allowance})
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
func deadPeriods(actions []facts.Action, absent, offs []facts.Span, heartbeats []time.Duration, gone []facts.Span,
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
	for _, off := range offs {
		if facts.Within(gone, off.To, off.To) || history.LastSign(actions, off.From) == nil {
			continue
		}
		dead = append(dead, facts.Span{From: off.To, To: min(end, nextSign(actions, off.From))}.Without(gone)...)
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

// heardAgain returns when the registry first answered a sign of life of an instance after a moment; far in the future
// if it did not.
func heardAgain(actions []facts.Action, after time.Duration) time.Duration {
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
