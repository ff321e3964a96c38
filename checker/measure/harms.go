package measure

import (
	"fmt"
	"maps"
	"slices"
	"sort"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/lapse"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// This file joins lapses into harms. Lapses that differ only in their times, instances and places belong together:
//
//	n1   [=====] [===]              [========]
//	n2    [=========]               [=======================]
//	     |<- n1, n2 ->|             |<- n1 ->|, and n2 apart

// isHarm reports whether people read of a lapse. Lists that follow a write in time are no harm.
func isHarm(l *account.Lapse) bool {
	switch {
	case len(l.Misses) > 0:
		return true
	case l.Place == account.AtClients:
		return l.IsOutage() && l.Calls.Failed > 0 && l.Use != account.Others
	case l.IsOfCalls():
		return true
	case l.Listing.IsLate, l.Standing == account.Violated:
		return slices.Contains(account.Flaws, l.Kind)
	}
	return l.IsExpiry() && isUnusual(l) && !l.Listing.IsPinned
}

// sortOf returns a key that the lapses of one harm share.
func sortOf(l *account.Lapse) string {
	place := l.Place
	if place == account.AtConsumer && !l.IsOfCalls() { // its list follows those of the nodes
		place = account.AtNode
	}
	return fmt.Sprint(l.Path, l.Kind, place, l.Standing, l.Reason, l.Tolerance, l.Misses, l.ToTheEnd,
		l.Listing.IsPinned)
}

// part is a harm that may still grow.
type part struct {
	account.Harm
	key       string
	instances map[instance]bool
}

type instance struct {
	service model.Service
	key     string
}

func instanceOf(l *account.Lapse) instance { return instance{l.Listing.Service, l.Listing.Instance} }

// harmsOf returns Account.Harms. isShown has the lapses that the table shows.
func harmsOf(in history.Input, lapses []*account.Lapse, isShown map[*account.Lapse]bool) (all []account.Harm) {
	lapses = where(lapses, isHarm)
	stops := where(lapses, func(l *account.Lapse) bool { return l.Place == account.AtClients })
	var parts, others []part
	for _, l := range lapses {
		// Calls on services and on the cluster have no row in the table, and fail wherever the others do.
		repeatsOthers := l.Use == account.Others && !in.IsGoTest() && !l.Standing.IsWorseThan(account.NotJudged)
		switch {
		case l.Place == account.AtClients:
			parts = append(parts, partOf(l, isShown[l]))
		case !repeatsOthers && !liesInStop(l, stops):
			others = append(others, partOf(l, isShown[l]))
		}
	}
	atOnePlace := joined(others, func(p part) string { return p.key + p.Place[0] }, func(first, next part) bool {
		isSeries := len(first.Calls) > 0 && next.From <= first.To+facts.LongOutage
		return isSeries || next.From <= first.To
	})
	acrossPlaces := joined(atOnePlace, func(p part) string { return p.key }, func(first, next part) bool {
		return next.From-first.From < facts.LongOutage && (next.To-first.To).Abs() < facts.LongOutage
	})
	acrossRows := joined(parts, func(p part) string { return p.key + p.Worst.Viewer }, func(first, next part) bool {
		isWhole := !first.Worst.Calls.IsPartial && !next.Worst.Calls.IsPartial
		return isWhole && next.From-first.From < lapse.Precision && (next.To-first.To).Abs() < lapse.Precision
	})
	for _, p := range append(acrossRows, acrossPlaces...) {
		isMissed := func(node string) bool { return !slices.Contains(p.Place, node) }
		members := membersDuring(in, facts.Span{From: p.From, To: max(p.To, p.From+1)})
		p.AtAllNodes = len(members) > 1 && !slices.ContainsFunc(members, isMissed)
		if named := run.ByZones(in.Run.Machines, p.Place); !slices.Equal(named, p.Place) {
			p.Zones = named
		}
		p.Count += len(p.instances)
		if p.Kind == account.Failed {
			p.Length = p.To - p.From
		}
		all = append(all, p.Harm)
	}
	slices.SortStableFunc(all, account.WorstFirst)
	return all
}

// liesInStop reports whether an outage of some clients says all that the lapse of a node would.
func liesInStop(l *account.Lapse, stops []*account.Lapse) bool {
	const lookBack = 64 // more than the rows and sides that can stop at once; keeps the cost linear
	begun := sort.Search(len(stops), func(i int) bool { return stops[i].From > l.From+lapse.Precision })
	return l.IsOfCalls() && slices.ContainsFunc(stops[max(0, begun-lookBack):begun], func(stop *account.Lapse) bool {
		around := facts.Span{From: stop.From - lapse.Precision, To: stop.To + lapse.Precision}
		isInside := stop.Row == l.Row && around.Holds(l.From) && around.Holds(l.To)
		isBenign := !l.Standing.IsWorseThan(account.WithinBound)
		return isInside && slices.Contains(stop.Nodes, l.Viewer) && (isBenign || l.Standing == stop.Standing)
	})
}

func partOf(l *account.Lapse, isShown bool) part {
	p := part{Harm: account.Harm{
		Path: l.Path, Kind: l.Kind, Place: []string{l.Viewer}, From: l.From, To: l.To, ToTheEnd: l.ToTheEnd,
		Length: l.Length(), Count: l.Calls.Failed, Worst: *detached(l), Standing: l.Standing,
		InTable: isShown && !l.IsRejected(), // no cell says that
	}}
	p.key = fmt.Sprint(sortOf(l), p.InTable)
	switch {
	case !l.IsOfCalls():
		p.instances = map[instance]bool{instanceOf(l): true}
		return p
	case l.Place == account.AtClients:
		p.Place = slices.Clone(l.Nodes)
	case l.Kind == account.Slow:
		p.Count, p.Length = l.Calls.Slow, l.Calls.Slowest
	}
	p.Calls = []account.RowCount{{Row: l.Row, Count: p.Count}}
	return p
}

// joined adds each of some parts, which are sorted by their start, to a recent one with its key that fits it.
func joined(parts []part, key func(part) string, fits func(first, next part) bool) (all []part) {
	const lookBack = 16 // keeps the cost linear
	earlier := map[string][]int{}
	for _, p := range parts {
		k := key(p)
		recent := earlier[k][max(0, len(earlier[k])-lookBack):]
		if at := slices.IndexFunc(recent, func(i int) bool { return fits(all[i], p) }); at >= 0 {
			all[recent[at]].add(p)
			continue
		}
		earlier[k] = append(earlier[k], len(all))
		all = append(all, p)
	}
	return all
}

// add joins a later part to p.
func (p *part) add(next part) {
	p.Place = words.SortedNames(append(p.Place, next.Place...))
	p.To = max(p.To, next.To)
	if next.Length > p.Length {
		p.Length, p.Worst = next.Length, next.Worst
	}
	p.Count += next.Count
	maps.Copy(p.instances, next.instances)
	for _, calls := range next.Calls {
		if at := slices.IndexFunc(p.Calls, func(c account.RowCount) bool { return c.Row == calls.Row }); at >= 0 {
			p.Calls[at].Count += calls.Count
		} else {
			p.Calls = append(p.Calls, calls)
		}
	}
	slices.SortFunc(p.Calls, func(a, b account.RowCount) int {
		return slices.Index(account.Rows, a.Row) - slices.Index(account.Rows, b.Row)
	})
}
