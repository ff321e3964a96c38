package checker

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/internal/base/facts"
	"muster/model"
	"muster/model/run"
)

// followed returns the input's listsIndex. Bounds must have their defaults.
func (in Input) followed() *facts.Lists {
	index := in.indexed().index
	if index.lists != nil {
		return index.lists
	}
	all := &facts.Lists{
		Live: map[instanceID][]span{}, Owners: map[instanceID]string{}, Held: heldLists(in, in.record(true).Views),
	}
	followEphemeral(all, in)
	followPersistent(all, in)
	slices.SortFunc(all.Lapses, func(a, b facts.Lapse) int {
		return cmp.Or(cmp.Compare(a.Span.From, b.Span.From), facts.CompareIDs(a.ID, b.ID),
			strings.Compare(a.Holder, b.Holder), cmp.Compare(a.Flaw, b.Flaw), cmp.Compare(a.Span.To, b.Span.To))
	})
	index.lists = all
	return all
}

// heldLists groups lists by service and holder. It omits the lists of nodes that were not members then.
func heldLists(in Input, views []view) map[model.Service]map[string][]*view {
	members := groupsOf(in)
	held := map[model.Service]map[string][]*view{}
	for i := range views {
		if v := &views[i]; members.member(*v) {
			if held[v.Service] == nil {
				held[v.Service] = map[string][]*view{}
			}
			held[v.Service][v.Node] = append(held[v.Service][v.Node], v)
		}
	}
	for _, holders := range held {
		for _, lists := range holders {
			slices.SortStableFunc(lists, func(a, b *view) int { return cmp.Compare(a.Answered, b.Answered) })
		}
	}
	return held
}

func followEphemeral(all *facts.Lists, in Input) {
	end := endOf(in)
	actions, ids := in.record(true).ByInstance()
	offs, absent := deregistrationAttempts(in), clientAbsences(in, end)
	for _, id := range ids {
		registers := func(a action) bool { return a.Call == model.Register }
		first := slices.IndexFunc(actions[id], registers)
		if first < 0 {
			continue
		}
		all.Owners[id] = actions[id][first].Client
		if !disabled(actions[id]) {
			all.Live[id] = livePeriods(actions[id], offs[id], absent, end, in.Bounds)
		}
		live := all.Live[id]
		gone := joined(gonePeriods(actions[id], absent[all.Owners[id]], end, in.Bounds))
		follow(all, id, all.Held[id.Service], end, in.Bounds, func(v *view) facts.Flaw {
			at := v.Next(id.Key, 0)
			switch listed := at < len(v.Listed); {
			case !listed && facts.Within(live, v.Asked, v.Answered):
				return facts.FlawMissing
			case listed && !v.Listed[at].Healthy && facts.Within(live, v.Asked, v.Answered):
				return facts.FlawUnhealthy
			case listed && facts.Within(gone, v.Asked, v.Answered):
				return facts.FlawLingering
			}
			return facts.FlawNone
		})
	}
}

func followPersistent(all *facts.Lists, in Input) {
	end, held := endOf(in), heldLists(in, in.record(false).Views)
	for service, ledgers := range ledgersOf(in.record(false).ByInstance()) {
		for _, l := range ledgers.all {
			follow(all, l.id, held[service], end, in.Bounds, func(v *view) facts.Flaw { return l.flawIn(v, in.Bounds) })
		}
	}
}

// flawIn judges a list by the writes that were acknowledged Bounds.Sync before it was requested. A linearizable read
// gets no such allowance.
func (l *ledger) flawIn(v *view, bounds Bounds) facts.Flaw {
	horizon := v.Asked - bounds.Sync
	if v.Call == model.Query && v.Read == model.ReadLinearizable {
		horizon = v.Asked
	}
	var listed *model.Instance
	if at := v.Next(l.id.Key, 0); at < len(v.Listed) {
		listed = &v.Listed[at]
	}
	switch {
	case l.allows(listed, horizon, v.Answered):
		return facts.FlawNone
	case listed == nil:
		return facts.FlawLost
	}
	if due := l.due(horizon); due != nil && due.Call == model.Deregister {
		return facts.FlawUndeleted
	}
	return facts.FlawOutdated
}

// follow adds the lapses of one instance. Nothing is known about a long gap between two lists, so it ends a lapse.
func follow(all *facts.Lists,
	id instanceID, held map[string][]*view, end time.Duration, bounds Bounds, flawIn func(*view) facts.Flaw,
) {
	for holder, lists := range held {
		var open *facts.Lapse
		var longGap time.Duration
		for i, v := range lists {
			found := flawIn(v)
			if open != nil {
				near := v.Answered-open.Span.To <= longGap
				if near {
					open.Span.To = v.Answered
				}
				if near && found.Class() == open.Flaw.Class() {
					open.Flaw = found
					continue
				}
				open.Lists = open.Lists[:len(open.Lists)-len(lists[i:])]
				all.Lapses, open = append(all.Lapses, *open), nil
			}
			if found != facts.FlawNone {
				open = &facts.Lapse{Flaw: found, ID: id, Holder: holder, Span: span{From: v.Answered, To: v.Answered},
					Lists: lists[i:]}
				if longGap == 0 {
					longGap = longGapIn(lists, bounds)
				}
			}
		}
		if open != nil {
			open.ToTheEnd = end-open.Span.To <= longGap
			all.Lapses = append(all.Lapses, *open)
		}
	}
}

// longGapIn returns the longest time between two lists that does not end a lapse: Bounds.Sync, or twice the median
// interval if lists are rare.
func longGapIn(lists []*view, bounds Bounds) time.Duration {
	gaps := []time.Duration{0}
	for i := 1; i < len(lists); i++ {
		gaps = append(gaps, lists[i].Answered-lists[i-1].Answered)
	}
	slices.Sort(gaps)
	return max(bounds.Sync, 2*percentile(gaps, 50))
}

// deregistrationAttempts returns when clients tried to deregister each ephemeral instance, in order. Failed attempts
// count too, because the client has then stopped its heartbeats.
func deregistrationAttempts(in Input) map[instanceID][]span {
	attempts := map[instanceID][]span{}
	for _, o := range in.operations() {
		if o.Invoked.Call == model.Deregister && o.Invoked.Ephemeral && o.Invoked.Instance != nil {
			a := actionOf(o)
			attempts[a.ID] = append(attempts[a.ID], span{From: a.Invoked, To: a.Returned})
		}
	}
	return attempts
}

// clientAbsences returns the periods in which each client was dead: silent, or on a machine that was down. A client
// that is paused or cut off is alive.
func clientAbsences(in Input, end time.Duration) map[string][]span {
	absent := facts.Silences(in.History, end)
	stops := slices.DeleteFunc(workloadStops(in), func(s run.Injection) bool { return !facts.NeedsBoot(s.Kind) })
	if len(stops) == 0 {
		return absent
	}
	_, clients := facts.Grouped(in.operations(), func(o *model.Operation) string { return o.Invoked.Client },
		strings.Compare)
	for _, s := range stops {
		for _, client := range clients {
			if hitsClient(in.Run, s, client) {
				absent[client] = append(absent[client], span{From: s.At, To: cmp.Or(s.Until, end)})
			}
		}
	}
	return absent
}

// livePeriods returns when an ephemeral instance must be listed: from Bounds.Sync after an acknowledged registration
// until the next attempt to deregister it. An absence of its client interrupts that, until Bounds.Sync after the next
// acknowledged sign of life.
func livePeriods(actions []action, offs []span, absent map[string][]span, end time.Duration, bounds Bounds) []span {
	registered := map[string][]span{}
	var offUntil time.Duration
	for _, a := range actions {
		if a.Call != model.Register || !a.Acknowledged() {
			continue
		}
		for ; len(offs) > 0 && offs[0].From < a.Invoked; offs = offs[1:] {
			offUntil = max(offUntil, offs[0].To)
		}
		period := span{From: a.Returned + bounds.Sync, To: end}
		if len(offs) > 0 {
			period.To = offs[0].From
		}
		if offUntil <= a.Invoked && period.Length() > 0 {
			registered[a.Client] = append(registered[a.Client], period)
		}
	}
	var live []span
	for client, periods := range registered {
		var excused []span
		for _, s := range absent[client] {
			excused = append(excused, span{From: s.From, To: heardAgain(actions, s.To) + bounds.Sync})
		}
		for _, period := range joined(periods) {
			live = append(live, period.Without(joined(excused))...)
		}
	}
	return joined(live)
}

// gonePeriods returns when an ephemeral instance must not be listed: from Bounds.Sync after an acknowledged
// deregistration until the next registration, and once its client has been absent for long enough to expire.
func gonePeriods(actions []action, absent []span, end time.Duration, bounds Bounds) (gone []span) {
	next := 0 // the first registration that was not over before the deregistration
	for _, a := range actions {
		if a.Call != model.Deregister || !a.Acknowledged() {
			continue
		}
		for next < len(actions) && (actions[next].Call != model.Register || actions[next].Returned <= a.Invoked) {
			next++
		}
		period := span{From: a.Returned + bounds.Sync, To: end}
		if next < len(actions) {
			period.To = actions[next].Invoked
		}
		gone = append(gone, period)
	}
	for _, s := range absent {
		if last := lastSign(actions, s.To-1); last != nil && last.Invoked <= s.From {
			gone = append(gone, span{From: s.From + bounds.RemovedAfter + bounds.ExpirySlack, To: s.To})
		}
	}
	return slices.DeleteFunc(gone, func(s span) bool { return s.Length() <= 0 })
}

// heardAgain returns when the registry first answered a sign of life of an instance after a moment; far in the future
// if it did not.
func heardAgain(actions []action, after time.Duration) time.Duration {
	first := never / 2 // so that adding a bound does not overflow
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

// disabled reports whether any write disabled the instance, or registered it as unhealthy.
func disabled(actions []action) bool {
	return slices.ContainsFunc(actions, func(a action) bool {
		return a.Call == model.Update && !a.Instance.Enabled ||
			a.Call == model.Register && !(a.Instance.Enabled && a.Instance.Healthy)
	})
}
