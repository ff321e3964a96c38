package measure

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/reach"
	"muster/model"
)

// Followed returns what clients saw of each instance. In a run with applications, the instances are the providers.
func Followed(in history.Input) *facts.Lists {
	type key struct{}
	return history.Cached(in, key{}, followLists)
}

func followLists(in history.Input) *facts.Lists {
	all := &facts.Lists{Live: map[facts.InstanceID][]facts.Span{}, Owners: map[facts.InstanceID]string{}}
	if in.HasApplications() {
		followApplications(all, in)
	} else {
		all.Held = heldLists(in.Record(true).Views, reach.Of(in).IsFromMember)
		dropListsAhead(all.Held)
		followEphemeral(all, in)
		followPersistent(all, in)
	}
	for _, lapses := range [][]facts.Lapse{all.Lapses, all.Overdue, all.DeadHealthy, all.SkippedLive, all.Outdated} {
		slices.SortFunc(lapses, func(a, b facts.Lapse) int {
			return cmp.Or(cmp.Compare(a.Span.From, b.Span.From), facts.CompareIDs(a.ID, b.ID),
				strings.Compare(a.Holder, b.Holder), cmp.Compare(a.Flaw, b.Flaw), cmp.Compare(a.Span.To, b.Span.To))
		})
	}
	return all
}

// heldLists groups lists by service and holder. It omits those for which counts returns false.
func heldLists(views []*facts.View, counts func(facts.View) bool) map[model.Service]map[string][]*facts.View {
	held := map[model.Service]map[string][]*facts.View{}
	for _, v := range views {
		if counts(*v) {
			if held[v.Service] == nil {
				held[v.Service] = map[string][]*facts.View{}
			}
			held[v.Service][v.Node] = append(held[v.Service][v.Node], v)
		}
	}
	for _, holders := range held {
		for _, lists := range holders {
			slices.SortStableFunc(lists, func(a, b *facts.View) int { return cmp.Compare(a.Answered, b.Answered) })
		}
	}
	return held
}

func followEphemeral(all *facts.Lists, in history.Input) {
	m, holders := allowed.Of(in), holdersOf(in, all.Held)
	for i := range m.Instances(true) {
		owner, exact, bounded := allowed.LivesOf(in, i)
		if owner == "" {
			continue
		}
		id, missed := i.ID, sinceMissedWrite(m, i)
		all.Owners[id], all.Live[id] = owner, bounded.LivePeriods
		if len(holders[id.Service]) > 0 {
			deaths, deregistrations := m.Listable(i, owner, exact)
			all.Deaths = append(all.Deaths, deaths...)
			all.Deregistrations += deregistrations
		}
		for _, h := range holders[id.Service] {
			if len(i.Registrations.Writes)+len(i.Overrides.Writes) > 1 {
				for l, before := range h.follow(id, againstValues(m, i)) {
					all.Outdated = append(all.Outdated, byWrite(h.fitted(l, before, missed), missed)...)
				}
			}
			h.addLapses(all, id, againstLife(exact, id), againstLife(bounded, id), periodOfLife(exact, id))
			if h.skips {
				h.addSkippedLive(all, id, exact.HealthyPeriods)
			}
			if len(exact.DeadPeriods)+len(exact.GonePeriods) > 0 {
				h.addDeadHealthy(all, id, facts.Joined(slices.Concat(exact.DeadPeriods, exact.GonePeriods)),
					exact.DeadPeriods)
			}
		}
	}
	for service, ofService := range holders {
		for _, h := range ofService {
			h.addDuplicates(all, service)
		}
	}
}

func followPersistent(all *facts.Lists, in history.Input) {
	holders := holdersOf(in, heldLists(in.Record(false).Views, reach.Of(in).IsFromMember))
	m := allowed.Of(in)
	for i := range m.Instances(false) {
		for _, h := range holders[i.ID.Service] {
			known, missed := len(all.Lapses), sinceMissedWrite(m, i)
			h.addLapses(all, i.ID, againstWrites(m, i, 0), againstWrites(m, i, in.Bounds.Sync), missed)
			for _, lapse := range all.Lapses[known:] {
				all.Outdated = append(all.Outdated, byWrite(lapse, missed)...)
			}
		}
	}
	for _, s := range history.ServersOf(in) {
		for _, h := range holders[s.ID.Service] {
			h.addDeadHealthy(all, s.ID, s.Down, s.Down)
		}
		if len(holders[s.ID.Service]) > 0 {
			all.ServersDown += len(s.Down)
		}
	}
}

// holder is a node or subscriber with its lists of one service.
type holder struct {
	name  string
	lists []*facts.View
	// longGap is the longest time between two lists that does not end a lapse. end is the end of the run.
	longGap, end time.Duration
	// skips is set if any of the lists has skipped entries.
	skips bool
}

// holdersOf returns the holders of each service, in any order. Their longGap is Bounds.Sync, or twice the observers'
// interval or the median one if lists are rare.
func holdersOf(in history.Input, held map[model.Service]map[string][]*facts.View) map[model.Service][]holder {
	all, end := map[model.Service][]holder{}, in.End()
	least := max(in.Bounds.Sync, 2*reach.Of(in).Load.ObserveInterval)
	for service, holders := range held {
		for name, lists := range holders {
			gaps := []time.Duration{0}
			for i := 1; i < len(lists); i++ {
				gaps = append(gaps, lists[i].Answered-lists[i-1].Answered)
			}
			slices.Sort(gaps)
			longGap := max(least, 2*facts.Percentile(gaps, 50))
			skips := slices.ContainsFunc(lists, func(v *facts.View) bool { return len(v.Skipped) > 0 })
			all[service] = append(all[service], holder{name, lists, longGap, end, skips})
		}
	}
	return all
}

// addLapses adds the lapses of one instance. exact allows no time to follow a change, and late allows the registry's
// bounds. PeriodOf returns the period in which the state of a flawed list is wrong.
func (h holder) addLapses(
	all *facts.Lists, id facts.InstanceID, exact, late flawRule, periodOf func(*facts.View) facts.Span,
) {
	var lateOnes []facts.Span
	for l, before := range h.follow(id, exact) {
		l = h.fitted(l, before, periodOf)
		l.Late = slices.ContainsFunc(l.Lists, func(v *facts.View) bool { return late(v) != facts.FlawNone })
		if l.Late {
			lateOnes = append(lateOnes, l.Span)
		}
		all.Lapses = append(all.Lapses, l)
	}
	if len(lateOnes) == 0 {
		return
	}
	for l := range h.follow(id, late) {
		l.Since = l.Span.From
		if whole := l.Span.Among(lateOnes); len(whole) > 0 {
			l.Since = min(l.Since, whole[0].From)
			// The next list may come long after a deregistration, with which an instance has ceased to be missing.
			l.Span.To = min(l.Span.To, whole[len(whole)-1].To)
		}
		all.Overdue = append(all.Overdue, l)
	}
}

// addDeadHealthy adds the lapses in which an instance was listed as healthy in some periods. Those that do not begin
// in one of dead follow a deregistration.
func (h holder) addDeadHealthy(all *facts.Lists, id facts.InstanceID, periods, dead []facts.Span) {
	for _, l := range h.offered(id, periods) {
		if !facts.Within(dead, l.Since, l.Since) {
			l.Flaw = facts.FlawLingering
		}
		all.DeadHealthy = append(all.DeadHealthy, l)
	}
}

// offered returns the lapses in which an instance was listed as healthy in some periods. They have FlawDead.
func (h holder) offered(id facts.InstanceID, periods []facts.Span) (all []facts.Lapse) {
	find := finder(id.Key)
	healthy := func(v *facts.View) facts.Flaw {
		if listed := find(v); listed != nil && listed.Healthy && facts.Within(periods, v.Asked, v.Answered) {
			return facts.FlawDead
		}
		return facts.FlawNone
	}
	for l, before := range h.follow(id, healthy) {
		all = append(all, h.fitted(l, before, func(v *facts.View) facts.Span { return v.During().Among(periods)[0] }))
	}
	return all
}

// addSkippedLive adds the lapses in which an instance had only unhealthy entries, which the client skipped, in the
// periods in which it was healthy.
func (h holder) addSkippedLive(all *facts.Lists, id facts.InstanceID, healthy []facts.Span) {
	skipped := func(v *facts.View) facts.Flaw {
		if v.Skips(id.Key, false) && v.Entry(id.Key) == nil && facts.Within(healthy, v.Asked, v.Answered) {
			return facts.FlawUnhealthy
		}
		return facts.FlawNone
	}
	periodOf := func(v *facts.View) facts.Span { return v.During().Among(healthy)[0] }
	for l, before := range h.follow(id, skipped) {
		all.SkippedLive = append(all.SkippedLive, h.fitted(l, before, periodOf))
	}
}

// addDuplicates adds the lapses in which an instance had several entries. A skipped entry counts if it is healthy,
// because consumers that do not merge duplicates get it.
func (h holder) addDuplicates(all *facts.Lists, service model.Service) {
	seen, duplicated := map[model.InstanceKey]bool{}, map[model.InstanceKey]bool{}
	var last []model.Instance
	sameKey := func(a, b model.Instance) bool { return a.Key() == b.Key() }
	for _, v := range h.lists {
		for _, i := range v.Skipped {
			if i.Healthy {
				duplicated[i.Key()] = true
			}
		}
		if v.Sampled || slices.EqualFunc(v.Listed, last, sameKey) {
			continue
		}
		clear(seen)
		for _, i := range v.Listed {
			if seen[i.Key()] {
				duplicated[i.Key()] = true
			}
			seen[i.Key()] = true
		}
		last = v.Listed
	}
	for key := range duplicated {
		for l := range h.follow(facts.InstanceID{Service: service, Key: key}, func(v *facts.View) facts.Flaw {
			if v.ListsTwice(key) || v.Skips(key, true) {
				return facts.FlawTwice
			}
			return facts.FlawNone
		}) {
			l.Late = true
			all.Lapses = append(all.Lapses, l)
		}
	}
}

// fitted moves the start of a lapse back to the change that its lists missed, unless the list before it came later or
// long before. It ends the lapse where its last list ceases to be wrong.
func (h holder) fitted(l facts.Lapse, before *facts.View, periodOf func(*facts.View) facts.Span) facts.Lapse {
	l.Since = periodOf(l.Lists[0]).From
	l.Pending = before == nil || before.Asked < l.Since
	if before != nil && l.Pending && h.adjoins(before, l.Span.From) {
		l.Span.From = l.Since
	}
	if until := periodOf(l.Lists[len(l.Lists)-1]).To; until < h.end {
		l.Span.To, l.ToTheEnd = min(l.Span.To, until), false
	}
	return l
}

// adjoins reports whether a list says what the holder had until a later moment: the gap is not long, and the holder has
// not left in it.
func (h holder) adjoins(v *facts.View, moment time.Duration) bool {
	return moment-v.Answered <= h.longGap && !v.PrecedesAbsence
}

// byWrite divides a lapse by the first write that its lists fail to show. The lists of an instance that is written
// often can be behind all the time, although each write appears soon.
func byWrite(l facts.Lapse, periodOf func(*facts.View) facts.Span) (parts []facts.Lapse) {
	part, first := l, 0
	for i, v := range l.Lists {
		// A period that begins with its list means that nobody wrote what that shows.
		if since := periodOf(v).From; since > part.Since && since < v.Answered {
			part.Lists, part.Span.To, part.ToTheEnd = l.Lists[first:i], v.Answered, false
			parts, part, first = append(parts, part), l, i
			part.Since, part.Span.From, part.Pending = since, max(since, l.Span.From), true
		}
	}
	part.Lists = l.Lists[first:]
	return append(parts, part)
}

// follow yields the lapses of one instance from their first flawed list, each with the list before it or nil. Nothing
// is known about a long gap between two lists, so it ends a lapse. So does a subscriber's absence.
func (h holder) follow(id facts.InstanceID, flawIn flawRule) iter.Seq2[facts.Lapse, *facts.View] {
	return func(yield func(facts.Lapse, *facts.View) bool) {
		var open facts.Lapse
		var before *facts.View
		for i, v := range h.lists {
			found := flawIn(v)
			if open.Flaw != facts.FlawNone {
				near := h.adjoins(h.lists[i-1], v.Answered)
				if near {
					open.Span.To = v.Answered
				}
				if near && found.Class() == open.Flaw.Class() {
					open.Flaw = found
					continue
				}
				open.Lists = open.Lists[:len(open.Lists)-len(h.lists[i:])]
				if !yield(open, before) {
					return
				}
			}
			open.Flaw = found
			if found != facts.FlawNone {
				open.ID, open.Holder, open.Lists = id, h.name, h.lists[i:]
				open.Span, before = (facts.Span{From: v.Answered, To: v.Answered}), nil
				if i > 0 {
					before = h.lists[i-1]
				}
			}
		}
		if open.Flaw != facts.FlawNone {
			open.ToTheEnd = h.adjoins(h.lists[len(h.lists)-1], h.end)
			yield(open, before)
		}
	}
}
