package measure

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
	"muster/model/words"
)

// This file measures the lists in one cell of a run's table.

// flaw is a lapse that the table may show.
type flaw struct {
	facts.Lapse
	name string
	path account.Path
}

// isLaterExpiry reports whether the flaw is only the lease of a client that died after a moment. Beside a fault that
// ended then, it would look like that fault's harm.
func (f *flaw) isLaterExpiry(moment time.Duration) bool { return !f.Late && f.Span.From >= moment }

// flawsOf returns the lapses that outlasted the registry's bounds, and those of clients that died by the user's plan.
func flawsOf(in history.Input) []flaw {
	type key struct{}
	return history.Cached(in, key{}, findFlaws)
}

func findFlaws(in history.Input) (all []flaw) {
	type listed struct {
		facts.InstanceID
		*facts.View
	}
	lists := Followed(in)
	deadSince := map[listed]time.Duration{} // lists that only lack a deregistration are not called stale too
	for _, l := range lists.Lapses {
		if l.Flaw == facts.FlawLingering {
			deadSince[listed{l.ID, l.Lists[len(l.Lists)-1]}] = l.Span.From
		}
		path := in.Design().PathOf(!l.Flaw.OfPersistent())
		awaitsExpiry := l.Flaw == facts.FlawDead && unusual(l) && !l.ID.Service.IsSteady()
		if l.Late || awaitsExpiry {
			all = append(all, flaw{l, flawNames[l.Flaw.Class()], path})
		}
	}
	byRaft := updatesByRaft(in)
	for _, l := range lists.Outdated {
		last := l.Lists[len(l.Lists)-1]
		l.Late = last.Asked >= l.Since+in.Bounds.Sync
		since, endsDead := deadSince[listed{l.ID, last}]
		isOnlyDead := endsDead && since <= l.Span.From
		if isEphemeral := lists.Owners[l.ID] != ""; isEphemeral && l.Late && !isOnlyDead {
			all = append(all, flaw{l, "stale", in.Design().PathOf(!byRaft[l.Since])})
		}
	}
	slices.SortStableFunc(all, func(a, b flaw) int { return cmp.Compare(a.Span.From, b.Span.From) })
	return all
}

// updatesByRaft returns when updates that need Raft were acknowledged, if the table has a row for Raft's lists. Distro
// is not to blame for a list that lacks such an update.
func updatesByRaft(in history.Input) map[time.Duration]bool {
	if !in.Design().UpdatesNeedRaft || len(in.Record(false).Views) == 0 {
		return nil
	}
	times := map[time.Duration]bool{}
	for _, a := range in.Record(true).Actions {
		if a.Call == model.Update {
			times[a.Returned] = true
		}
	}
	return times
}

// worstFlaw describes the worst of the selected flaws in a period. It returns nil if there is none.
func (t *tabulator) worstFlaw(during facts.Span, selects func(*flaw) bool) *account.Flawed {
	var all []*flaw
	for i := range t.flaws {
		if f := &t.flaws[i]; f.Span.From < during.To && f.Span.To > during.From && selects(f) {
			all = append(all, f)
		}
	}
	if len(all) == 0 {
		return nil
	}
	stays := func(f *flaw) bool { return f.Late && f.ToTheEnd && during.To == t.in.End() }
	compare := func(a, b *flaw) int {
		return cmp.Or(trueFirst(stays(a), stays(b)), trueFirst(a.Late, b.Late))
	}
	worst := slices.MinFunc(all, func(a, b *flaw) int {
		return cmp.Or(compare(a, b), cmp.Compare(b.Span.Length(), a.Span.Length()))
	})
	found := &account.Flawed{
		Flaw: worst.name, ToTheEnd: stays(worst), WithinLease: !worst.Late, WholeFrom: worst.Span.From,
	}
	instances := map[facts.InstanceID]bool{}
	for _, f := range all {
		if worst.Late && !f.Late {
			continue
		}
		found.Until = max(found.Until, min(f.Span.To, during.To))
		if f.ToTheEnd {
			found.Until = during.To
		}
		if compare(f, worst) != 0 || f.name != worst.name {
			continue
		}
		instances[f.ID] = true
		found.Holders = append(found.Holders, f.Holder)
		found.Longest = max(found.Longest, clipped(f.Span, during).Length())
		found.Whole = max(found.Whole, f.Span.Length())
		found.Inherited = found.Inherited || f.Span.From < during.From
	}
	found.EndsInAbsence = slices.ContainsFunc(all, func(f *flaw) bool {
		return f.Span.To == found.Until && f.EndsInAbsence()
	})
	found.Instances = len(instances)
	found.Holders = words.SortedNames(found.Holders)
	return found
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// withLists completes a table. Subscribers move between nodes, so they belong to no side.
func (t *tabulator) withLists(table *account.Table) *account.Table {
	since := facts.Span{From: table.Sides[0].From, To: t.in.End()}
	table.Subscribers = t.worstFlaw(since, func(f *flaw) bool {
		return f.Lists[0].Pushed() && !f.isLaterExpiry(table.Sides[0].To)
	})
	table.Episodes = episodesOf(t.flaws)
	return table
}

// episodesOf joins the overlapping flaws of one sort. The flaws must be sorted by their start.
func episodesOf(flaws []flaw) (all []account.Episode) {
	latest := map[account.Episode]int{} // the index in all, by sort
	var instances []map[facts.InstanceID]bool
	for _, f := range flaws {
		e := account.Episode{
			Path: f.path, Holder: f.Holder, Subscriber: f.Lists[0].Pushed(), Flaw: f.name, WithinLease: !f.Late,
		}
		at, found := latest[e]
		if !found || all[at].To < f.Span.From {
			at = len(all)
			latest[e] = at
			e.From = f.Span.From
			all = append(all, e)
			instances = append(instances, map[facts.InstanceID]bool{})
		}
		instances[at][f.ID] = true
		all[at].Instances = len(instances[at])
		all[at].To = max(all[at].To, f.Span.To)
	}
	return all
}
