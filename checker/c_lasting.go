package checker

import (
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/model"
)

// ephemeralDifferences returns the differences between all viewers of ephemeral instances.
func ephemeralDifferences(in runInput) []difference {
	type key struct{}
	return cached(in, key{}, func(in runInput) []difference {
		r := in.record(true)
		return in.registry().withoutProtection(differences(r.Observed(), r.Actions, 0, in.Bounds.Sync, lookAll),
			r.Actions)
	})
}

// withoutProtection cuts the differences that the protect threshold may explain at each write to their service. The
// threshold lists all instances as healthy when too few are. So a write of another instance, or of the threshold,
// changes the health that this instance is listed with:
//
//	b is registered   ====  ====  ====
//	n1 lists a            ↑     ↑        as healthy, because no instance is
//	n2 lists a          ↑     ↑     ↑    as unhealthy, beside b
func (m *registryModel) withoutProtection(all []difference, actions []action) (found []difference) {
	changing := m.serviceWrites(actions)
	for _, d := range all {
		if !d.protected {
			found = append(found, d)
			continue
		}
		for _, d.span = range d.span.Without(changing[d.id.Service]) {
			found = append(found, d)
		}
	}
	return found
}

// serviceWrites returns the merged spans of the writes to each service and its instances.
func (m *registryModel) serviceWrites(actions []action) map[model.Service][]span {
	changing := map[model.Service][]span{}
	for id, spans := range changingTimes(actions, 0) {
		changing[id.Service] = append(changing[id.Service], spans...)
	}
	for name, s := range m.services {
		for _, a := range s.settings.writes {
			changing[name] = append(changing[name], span{From: a.Invoked, To: a.Returned})
		}
		changing[name] = joined(changing[name])
	}
	return changing
}

// lasting returns the differences that lasted longer than Bounds.Sync, and into a period in which their viewers had to
// agree. The time that a group has to converge counts towards that length.
func (m *registryModel) lasting(all []difference) (found []difference) {
	for _, d := range all {
		if d.span.Length() <= m.bounds.Sync {
			continue
		}
		for _, period := range d.span.Among(m.together(pair{d.nodes, d.id.Service, m.dependsOnCommits(d.id)})) {
			part := d
			part.span = span{From: max(d.span.From, period.From-m.bounds.Converge), To: min(d.span.To, period.To)}
			part.owed = max(part.span.From, period.From)
			if part.span.Length() > m.sync(part.span.From) && part.span.To > part.owed {
				found = append(found, part)
			}
		}
	}
	return found
}

// convergedAt returns when the views converged after the last fault, ignoring changes younger than Bounds.Sync.
// observed must start at the end of that fault.
func (in runInput) convergedAt(observed []view, t times) time.Duration {
	type key struct{}
	return cached(in, key{}, func(in runInput) time.Duration {
		at := t.healed
		for _, d := range differences(observed, in.record(true).Actions, in.Bounds.Sync, 0, look) {
			if d.span.From <= t.settled || d.span.Length() > in.Bounds.Sync {
				at = max(at, d.span.To)
			}
		}
		return at
	})
}

// compared counts the instances that could be compared, those among them that could be after the last fault, and all
// listed ones. That requires a viewer and a node that must agree, and are observed for longer than Bounds.Sync with no
// write of the instance in flight. The lists of such periods count as judged. A sole survivor agrees with itself.
func (m *registryModel) compared(observed []view, actions []action, coverage *counter) (instances, late, listed int) {
	changing, survivors := changingTimes(actions, 0), m.named(m.survivors())
	ofService, services := byService(observed)
	for _, service := range services {
		ofNode, viewers := facts.ByNode(ofService[service])
		var all []span
		for _, viewer := range viewers {
			var own []span
			for _, node := range m.nodes {
				a, b := ofNode[viewer], ofNode[node]
				needsPeer := viewer == node && !slices.Equal(survivors, []string{node})
				if len(b) == 0 || needsPeer {
					continue
				}
				common := span{From: max(a[0].Asked, b[0].Asked), To: min(a[len(a)-1].Answered, b[len(b)-1].Answered)}
				own = append(own, common.Within(m.together(pair{[2]string{viewer, node}, service, false}))...)
			}
			own = joined(own)
			for _, v := range ofNode[viewer] {
				coverage.count(len(v.During().Among(own)) > 0)
			}
			all = append(all, own...)
		}
		all = joined(all)
		for _, key := range listedKeys(ofService[service]) {
			comparable := func(periods []span) bool {
				return slices.ContainsFunc(periods, func(p span) bool {
					return slices.ContainsFunc(p.Without(changing[instanceID{Service: service, Key: key}]),
						func(s span) bool { return s.Length() > m.sync(s.From) })
				})
			}
			listed++
			if comparable(all) {
				instances++
			}
			if comparable(span{From: m.times.settled, To: never}.Within(all)) {
				late++
			}
		}
	}
	return instances, late, listed
}

// changingTimes returns, for each instance, the merged spans of its writes, each extended by after.
func changingTimes(actions []action, after time.Duration) map[instanceID][]span {
	changing := map[instanceID][]span{}
	for _, a := range actions {
		if a.Call != model.Heartbeat {
			changing[a.ID] = append(changing[a.ID], span{From: a.Invoked, To: a.Returned + after})
		}
	}
	for id, spans := range changing {
		changing[id] = joined(spans)
	}
	return changing
}
