package checker

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/model"
	"muster/model/run"
)

// A flaw is what is wrong with an instance in a list, from a client's point of view. Unlike a violation, it is not
// excused by a fault or a tolerance.
type flaw int

const (
	flawNone flaw = iota
	// A live ephemeral instance is absent, or is listed as unhealthy.
	flawMissing
	flawUnhealthy
	// An ephemeral instance is listed although it was deregistered, or its client has long been silent.
	flawLingering
	// A persistent instance is absent, is listed although it was deregistered, or has an older version.
	flawLost
	flawUndeleted
	flawOutdated
)

// class returns flawLost for all flaws of persistent instances, and any other flaw unchanged.
func (f flaw) class() flaw { return min(f, flawLost) }

// lapse is a period in which the lists of a node or subscriber had one class of flaw for one instance. It begins with
// the first such list. It ends with the next correct one, or else with the last flawed one.
//
//	lists   ok   ok   flawed   flawed   flawed   ok   ok
//	lapse             [==========================]
type lapse struct {
	// flaw is that of the last list.
	flaw flaw
	id   instanceID
	// holder is the node or subscriber.
	holder string
	span   span
	// toTheEnd is set if the holder's last list, at the end of the run, was still flawed.
	toTheEnd bool
	lists    []*view
}

// listsIndex holds what clients saw of each instance.
type listsIndex struct {
	// lapses are sorted by their beginning.
	lapses []lapse
	// live holds the periods in which each ephemeral instance must be listed, as joined returns them.
	live map[instanceID][]span
	// owners maps each ephemeral instance to the client that first registered it.
	owners map[instanceID]string
	// held are the lists of ephemeral instances of each service, by holder and in the order of their answers.
	held map[model.Service]map[string][]*view
}

// followed returns the input's listsIndex. Bounds must have their defaults.
func (in Input) followed() *listsIndex {
	index := in.indexed().index
	if index.lists != nil {
		return index.lists
	}
	all := &listsIndex{
		live: map[instanceID][]span{}, owners: map[instanceID]string{}, held: heldLists(in, in.record(true).views),
	}
	all.followEphemeral(in)
	all.followPersistent(in)
	slices.SortFunc(all.lapses, func(a, b lapse) int {
		return cmp.Or(cmp.Compare(a.span.from, b.span.from), compareIDs(a.id, b.id),
			strings.Compare(a.holder, b.holder), cmp.Compare(a.flaw, b.flaw), cmp.Compare(a.span.to, b.span.to))
	})
	index.lists = all
	return all
}

// heldLists groups lists by service and holder. It omits those of nodes that were not members then.
func heldLists(in Input, views []view) map[model.Service]map[string][]*view {
	members := groupsOf(in)
	held := map[model.Service]map[string][]*view{}
	for i := range views {
		if v := &views[i]; members.member(*v) {
			if held[v.service] == nil {
				held[v.service] = map[string][]*view{}
			}
			held[v.service][v.node] = append(held[v.service][v.node], v)
		}
	}
	for _, holders := range held {
		for _, lists := range holders {
			slices.SortStableFunc(lists, func(a, b *view) int { return cmp.Compare(a.answered, b.answered) })
		}
	}
	return held
}

func (all *listsIndex) followEphemeral(in Input) {
	end := endOf(in)
	actions, ids := in.record(true).byInstance()
	offs, absent := deregistrationAttempts(in), clientAbsences(in, end)
	for _, id := range ids {
		registers := func(a action) bool { return a.call == model.Register }
		first := slices.IndexFunc(actions[id], registers)
		if first < 0 {
			continue
		}
		all.owners[id] = actions[id][first].client
		if !disabled(actions[id]) {
			all.live[id] = livePeriods(actions[id], offs[id], absent, end, in.Bounds)
		}
		live := all.live[id]
		gone := joined(gonePeriods(actions[id], absent[all.owners[id]], end, in.Bounds))
		all.follow(id, all.held[id.service], end, in.Bounds, func(v *view) flaw {
			at := v.next(id.key, 0)
			switch listed := at < len(v.listed); {
			case !listed && within(live, v.asked, v.answered):
				return flawMissing
			case listed && !v.listed[at].Healthy && within(live, v.asked, v.answered):
				return flawUnhealthy
			case listed && within(gone, v.asked, v.answered):
				return flawLingering
			}
			return flawNone
		})
	}
}

func (all *listsIndex) followPersistent(in Input) {
	end, held := endOf(in), heldLists(in, in.record(false).views)
	for service, ledgers := range ledgersOf(in.record(false).byInstance()) {
		for _, l := range ledgers.all {
			all.follow(l.id, held[service], end, in.Bounds, func(v *view) flaw { return l.flawIn(v, in.Bounds) })
		}
	}
}

// flawIn judges a list by the writes that were acknowledged Bounds.Sync before it was requested. A linearizable read
// gets no such allowance.
func (l *ledger) flawIn(v *view, bounds Bounds) flaw {
	horizon := v.asked - bounds.Sync
	if v.call == model.Query && v.read == model.ReadLinearizable {
		horizon = v.asked
	}
	var listed *model.Instance
	if at := v.next(l.id.key, 0); at < len(v.listed) {
		listed = &v.listed[at]
	}
	switch {
	case l.allows(listed, horizon, v.answered):
		return flawNone
	case listed == nil:
		return flawLost
	}
	if due := l.due(horizon); due != nil && due.call == model.Deregister {
		return flawUndeleted
	}
	return flawOutdated
}

// follow adds the lapses of one instance. Nothing is known about a long gap between two lists, so it ends a lapse.
func (all *listsIndex) follow(
	id instanceID, held map[string][]*view, end time.Duration, bounds Bounds, flawIn func(*view) flaw,
) {
	for holder, lists := range held {
		var open *lapse
		var longGap time.Duration
		for i, v := range lists {
			found := flawIn(v)
			if open != nil {
				near := v.answered-open.span.to <= longGap
				if near {
					open.span.to = v.answered
				}
				if near && found.class() == open.flaw.class() {
					open.flaw = found
					continue
				}
				open.lists = open.lists[:len(open.lists)-len(lists[i:])]
				all.lapses, open = append(all.lapses, *open), nil
			}
			if found != flawNone {
				open = &lapse{flaw: found, id: id, holder: holder, span: span{v.answered, v.answered}, lists: lists[i:]}
				if longGap == 0 {
					longGap = longGapIn(lists, bounds)
				}
			}
		}
		if open != nil {
			open.toTheEnd = end-open.span.to <= longGap
			all.lapses = append(all.lapses, *open)
		}
	}
}

// longGapIn returns the longest time between two lists that does not end a lapse: Bounds.Sync, or twice the median
// interval if lists are rare.
func longGapIn(lists []*view, bounds Bounds) time.Duration {
	gaps := []time.Duration{0}
	for i := 1; i < len(lists); i++ {
		gaps = append(gaps, lists[i].answered-lists[i-1].answered)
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
			attempts[a.id] = append(attempts[a.id], span{a.invoked, a.returned})
		}
	}
	return attempts
}

// clientAbsences returns the periods in which each client was dead: silent, or on a machine that was down. A client
// that is paused or cut off is alive.
func clientAbsences(in Input, end time.Duration) map[string][]span {
	absent := silences(in.History, end)
	stops := slices.DeleteFunc(workloadStops(in), func(s run.Injection) bool { return !needsBoot(s.Kind) })
	if len(stops) == 0 {
		return absent
	}
	_, clients := grouped(in.operations(), func(o *model.Operation) string { return o.Invoked.Client }, strings.Compare)
	for _, s := range stops {
		for _, client := range clients {
			if hitsClient(in.Run, s, client) {
				absent[client] = append(absent[client], span{s.At, cmp.Or(s.Until, end)})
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
		if a.call != model.Register || !a.acknowledged() {
			continue
		}
		for ; len(offs) > 0 && offs[0].from < a.invoked; offs = offs[1:] {
			offUntil = max(offUntil, offs[0].to)
		}
		period := span{a.returned + bounds.Sync, end}
		if len(offs) > 0 {
			period.to = offs[0].from
		}
		if offUntil <= a.invoked && period.length() > 0 {
			registered[a.client] = append(registered[a.client], period)
		}
	}
	var live []span
	for client, periods := range registered {
		var excused []span
		for _, s := range absent[client] {
			excused = append(excused, span{s.from, heardAgain(actions, s.to) + bounds.Sync})
		}
		for _, period := range joined(periods) {
			live = append(live, period.without(joined(excused))...)
		}
	}
	return joined(live)
}

// gonePeriods returns when an ephemeral instance must not be listed: from Bounds.Sync after an acknowledged
// deregistration until the next registration, and once its client has been absent for long enough to expire.
func gonePeriods(actions []action, absent []span, end time.Duration, bounds Bounds) (gone []span) {
	next := 0 // the first registration that was not over before the deregistration
	for _, a := range actions {
		if a.call != model.Deregister || !a.acknowledged() {
			continue
		}
		for next < len(actions) && (actions[next].call != model.Register || actions[next].returned <= a.invoked) {
			next++
		}
		period := span{a.returned + bounds.Sync, end}
		if next < len(actions) {
			period.to = actions[next].invoked
		}
		gone = append(gone, period)
	}
	for _, s := range absent {
		if last := lastSign(actions, s.to-1); last != nil && last.invoked <= s.from {
			gone = append(gone, span{s.from + bounds.RemovedAfter + bounds.ExpirySlack, s.to})
		}
	}
	return slices.DeleteFunc(gone, func(s span) bool { return s.length() <= 0 })
}

// liveDuring counts the ephemeral instances of listed services that were live at some time in a period.
func (all *listsIndex) liveDuring(period span) (n int) {
	for id, live := range all.live {
		if len(all.held[id.service]) > 0 && slices.ContainsFunc(live, period.overlaps) {
			n++
		}
	}
	return n
}
