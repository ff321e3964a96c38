package compare

import (
	"slices"
	"sort"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/reach"
	"muster/model"
)

// EphemeralDifferences returns the differences between all viewers of ephemeral instances.
func EphemeralDifferences(in history.Input) []Difference {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) []Difference {
		r := in.Record(true)
		all := Differences(reach.Of(in).Observed(true), r.Actions, in.Bounds.Sync, history.LookAll)
		return withoutProtection(allowed.Of(in), withoutUnpolled(in, all), r.Actions)
	})
}

// withoutUnpolled removes the long differences that lie between two writes with no list of one viewer in between. Its
// lists before and after may be equal only because the second write has undone the first:
//
//	writes          register         deregister
//	n1 lists    -                                  -
//	n2 lists               a     a
func withoutUnpolled(in history.Input, all []Difference) []Difference {
	changing, observed := changingTimes(in.Record(true).Actions), reach.Of(in).Observed(true)
	return slices.DeleteFunc(all, func(d Difference) bool {
		writes := changing[d.ID]
		next := sort.Search(len(writes), func(i int) bool { return writes[i].From >= d.Span.To })
		if d.Span.Length() <= in.Bounds.Sync || next == 0 || next == len(writes) {
			return false
		}
		between := facts.Span{From: writes[next-1].From, To: writes[next].To}
		polled := func(viewer string) bool {
			return slices.ContainsFunc(observed[d.ID.Service][viewer], func(v *facts.View) bool {
				return v.During().Overlaps(between)
			})
		}
		return !polled(d.Nodes[0]) || !polled(d.Nodes[1])
	})
}

// withoutProtection cuts the differences that the protect threshold may explain at each write to their service. The
// threshold lists all instances as healthy when too few are. So a write of another instance, or of the threshold,
// changes the health that this instance is listed with:
//
//	b is registered   ====  ====  ====
//	n1 lists a            ↑     ↑        as healthy, because no instance is
//	n2 lists a          ↑     ↑     ↑    as unhealthy, beside b
func withoutProtection(m *allowed.Model, all []Difference, actions []facts.Action) (found []Difference) {
	changing := ServiceWrites(m, actions)
	for _, d := range all {
		if !d.Protected {
			found = append(found, d)
			continue
		}
		for _, d.Span = range d.Span.Without(changing[d.ID.Service]) {
			found = append(found, d)
		}
	}
	return found
}

// ServiceWrites returns the merged spans of the writes to each service and its instances.
func ServiceWrites(m *allowed.Model, actions []facts.Action) map[model.Service][]facts.Span {
	changing := map[model.Service][]facts.Span{}
	for id, spans := range changingTimes(actions) {
		changing[id.Service] = append(changing[id.Service], spans...)
	}
	for name, s := range m.Services {
		for _, a := range s.Settings.Writes {
			changing[name] = append(changing[name], facts.Span{From: a.Invoked, To: a.Returned})
		}
		changing[name] = facts.Joined(changing[name])
	}
	return changing
}

// Lasting returns the differences that lasted longer than Bounds.Sync, and into a period in which their viewers had to
// agree. The time that a group has to converge counts towards that length.
func Lasting(m *allowed.Model, all []Difference) (found []Difference) {
	for _, d := range all {
		if d.Span.Length() <= m.Bounds.Sync {
			continue
		}
		pair := allowed.Pair{Viewers: d.Nodes, Service: d.ID.Service, NeedsCommit: m.DependsOnCommits(d.ID)}
		for _, period := range d.Span.Among(m.AgreementPeriods(pair)) {
			part := d
			part.Span = facts.Span{From: max(d.Span.From, period.From-m.Bounds.Converge), To: min(d.Span.To, period.To)}
			part.Owed = max(part.Span.From, period.From)
			if part.Span.Length() > m.Sync(part.Span.From) && part.Span.To > part.Owed {
				found = append(found, part)
			}
		}
	}
	return found
}

// Comparable counts the instances that could be compared, those among them that could be after the last fault, and all
// listed ones. That requires a viewer and a node that must agree, and are observed for longer than Bounds.Sync with no
// write of the instance in flight. The lists of such periods count as judged. A sole survivor agrees with itself.
func Comparable(
	m *allowed.Model, observed facts.Observations, actions []facts.Action, coverage *conclude.Counter,
) (instances, late, listed int) {
	changing, survivors := changingTimes(actions), m.NamesOf(m.Survivors())
	for service, ofNode := range observed {
		var all []facts.Span
		for viewer := range ofNode {
			var own []facts.Span
			for _, node := range m.Nodes {
				a, b := ofNode[viewer], ofNode[node]
				needsPeer := viewer == node && !slices.Equal(survivors, []string{node})
				if len(b) == 0 || needsPeer {
					continue
				}
				common := facts.Span{From: max(a[0].Asked, b[0].Asked), To: min(a[len(a)-1].Answered,
					b[len(b)-1].Answered)}
				own = append(own, common.Within(
					m.AgreementPeriods(allowed.Pair{Viewers: [2]string{viewer, node}, Service: service,
						NeedsCommit: false}))...)
			}
			own = facts.Joined(own)
			for _, v := range ofNode[viewer] {
				coverage.Count(len(v.During().Among(own)) > 0)
			}
			all = append(all, own...)
		}
		all = facts.Joined(all)
		for _, key := range listedKeys(ofNode) {
			comparable := func(periods []facts.Span) bool {
				return slices.ContainsFunc(periods, func(p facts.Span) bool {
					return slices.ContainsFunc(p.Without(changing[facts.InstanceID{Service: service, Key: key}]),
						func(s facts.Span) bool { return s.Length() > m.Sync(s.From) })
				})
			}
			listed++
			if comparable(all) {
				instances++
			}
			if comparable(facts.Span{From: m.Times.SettledAt, To: facts.Never}.Within(all)) {
				late++
			}
		}
	}
	return instances, late, listed
}

// changingTimes returns, for each instance, the merged spans of its writes.
func changingTimes(actions []facts.Action) map[facts.InstanceID][]facts.Span {
	changing := map[facts.InstanceID][]facts.Span{}
	for _, a := range actions {
		if a.Call != model.Heartbeat {
			changing[a.ID] = append(changing[a.ID], facts.Span{From: a.Invoked, To: a.Returned})
		}
	}
	for id, spans := range changing {
		changing[id] = facts.Joined(spans)
	}
	return changing
}
