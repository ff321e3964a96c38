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
	// instances are those of the clients.
	instances map[facts.InstanceID]bool
}

// sort returns a key that the parts of one harm share.
func (p part) sort() string {
	return fmt.Sprint(p.Path, p.Kind, p.AtSubscribers, p.Standing, p.Reason, p.InTable, p.ToTheEnd, p.isOfWitnesses())
}

// isOfWitnesses reports whether the part has no call or instance of a client.
func (p part) isOfWitnesses() bool { return p.Count+len(p.instances) == 0 }

// harms returns Account.Harms.
func (t *tabulator) harms(table *account.Table, verdicts []verdict.Verdict) (all []account.Harm) {
	stops, others := t.callParts(table, verdicts)
	others = slices.Concat(others, t.listParts(table, verdicts), t.requestParts(table, verdicts))
	slices.SortStableFunc(others, func(a, b part) int { return cmp.Compare(a.From, b.From) })
	atOnePlace := joined(others, func(p part) string { return p.sort() + p.Place[0] },
		func(first, next part) bool { return next.From <= first.To })
	acrossPlaces := joined(withoutEchoes(atOnePlace), part.sort, func(first, next part) bool {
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
		isViolation := p.Standing == account.Violated
		p.InTable = p.InTable && !isViolation // no cell says so
		// A witness is often the first to call after a fault, and finds the last second of its harm.
		if p.Count > 0 || p.Length >= facts.LongOutage || isViolation {
			all = append(all, p.Harm)
		}
	}
	slices.SortStableFunc(all, account.WorstFirst)
	return all
}

// withoutEchoes removes the parts of witnesses to which a part of the clients comes close. Each part has one place.
func withoutEchoes(parts []part) []part {
	key := func(p part) string { return fmt.Sprint(p.Path, p.Kind, p.Place) }
	byKey, _ := facts.Grouped(parts, key, cmp.Compare)
	return slices.DeleteFunc(parts, func(p part) bool {
		return p.isOfWitnesses() && slices.ContainsFunc(byKey[key(p)], func(other part) bool {
			covers := other.From-facts.LongOutage < p.From && p.To < other.To+facts.LongOutage
			return covers && !other.isOfWitnesses()
		})
	})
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
