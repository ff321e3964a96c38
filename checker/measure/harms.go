package measure

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// This file makes the list of harms. harms_calls.go and harms_lists.go find its parts, each at one place. Parts that
// differ only in their times and places are joined:
//
//	n1   [=====] [===]              [========]
//	n2    [=========]               [=======================]
//	     |<- n1, n2 ->|             |<- n1 ->|, and n2 apart

// part is a harm that may still grow.
type part struct {
	account.Harm
	instances map[facts.InstanceID]bool
}

// sort returns a key that the parts of one harm share.
func (p part) sort() string {
	return fmt.Sprint(p.Path, p.Kind, p.AtSubscribers, p.Standing, p.Reason, p.InTable, p.ToTheEnd)
}

// harms returns Account.Harms.
func (t *tabulator) harms(table *account.Table, verdicts []verdict.Verdict) (all []account.Harm) {
	stops, others := t.callParts(table, verdicts)
	others = slices.Concat(others, t.listParts(table, verdicts), t.requestParts(table, verdicts))
	slices.SortStableFunc(others, func(a, b part) int { return cmp.Compare(a.From, b.From) })
	atOnePlace := joined(others, func(p part) string { return p.sort() + p.Place[0] },
		func(first, next part) bool { return next.From <= first.To })
	acrossPlaces := joined(atOnePlace, part.sort, func(first, next part) bool {
		return next.From-first.From < facts.LongOutage && (next.To-first.To).Abs() < facts.LongOutage
	})
	for _, p := range append(stops, acrossPlaces...) {
		isMissed := func(node string) bool { return !slices.Contains(p.Place, node) }
		members := membersDuring(t.in, facts.Span{From: p.From, To: max(p.To, p.From+1)})
		p.AtAllNodes = len(members) > 1 && !slices.ContainsFunc(members, isMissed)
		if named := run.ByZones(t.in.Run.Machines, p.Place); !slices.Equal(named, p.Place) {
			p.Zones = named
		}
		p.Count += len(p.instances)
		if p.Kind == account.Failed {
			p.Length = p.To - p.From
		}
		p.InTable = p.InTable && p.Standing != account.Violated // no cell says so
		all = append(all, p.Harm)
	}
	slices.SortStableFunc(all, account.WorstFirst)
	return all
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
	p.Length = max(p.Length, next.Length)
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
