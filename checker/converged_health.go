package checker

import (
	"slices"

	"muster/internal/base/facts"
	"muster/model"
)

// This file says when the health of an instance can change without a write of it. Two lists that agree are then no
// evidence for the time between them.

// withoutProtection cuts the differences that the protect threshold may explain at each write to their service. The
// threshold lists all instances as healthy when too few are. So a write of another instance, or of the threshold,
// changes the health that this instance is listed with:
//
//	b is registered   ====  ====  ====
//	n1 lists a            ↑     ↑        as healthy, because no instance is
//	n2 lists a          ↑     ↑     ↑    as unhealthy, beside b
//
// It also cuts them while only one of the two viewers lists another instance. That difference is reported or excused
// itself.
func (m *registryModel) withoutProtection(all []difference, actions []action) (found []difference) {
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
	unequal := map[pair][]span{}
	for _, d := range all {
		viewers := pair{viewers: d.nodes, service: d.id.Service}
		if slices.Contains(d.shows[:], "") && d.span.Length() > m.bounds.Sync {
			unequal[viewers] = append(unequal[viewers], d.span)
		}
	}
	for viewers, spans := range unequal {
		unequal[viewers] = joined(spans)
	}
	for _, d := range all {
		if !m.protected(d) {
			found = append(found, d)
			continue
		}
		explained := slices.Concat(d.span.Among(changing[d.id.Service]),
			d.span.Among(unequal[pair{viewers: d.nodes, service: d.id.Service}]))
		for _, d.span = range d.span.Without(joined(explained)) {
			found = append(found, d)
		}
	}
	return found
}

// protected reports whether the protect threshold may have caused a difference.
func (m *registryModel) protected(d difference) bool {
	s := m.services[d.id.Service]
	return d.inHealth && d.allHealthy && (m.alwaysProtects || s != nil && len(s.settings.writes) > 0)
}

// confirmed cuts lasting differences in health where a viewer was not asked for longer than Bounds.Sync, and a
// heartbeat revived the instance meanwhile. Under a protect threshold, the revival of any instance counts. It also
// returns the number of differences that no longer last. The lists before and after such a gap may be equal although
// the instance has changed twice:
//
//	heartbeats   |                  |                  |
//	n1 lists a                     ↑                  ↑     as unhealthy
//	n2 lists a                       ↑                  ↑   as healthy
func (m *registryModel) confirmed(all []difference, observed []view) (found []difference, unconfirmed int) {
	if len(all) == 0 {
		return nil, 0
	}
	revivals, ofService := map[instanceID][]span{}, map[model.Service][]span{}
	for _, name := range m.names {
		for _, i := range m.services[name].instances {
			if i.ephemeral && !i.connected {
				revivals[i.id] = m.revivals(i)
				ofService[name] = append(ofService[name], revivals[i.id]...)
			}
		}
		ofService[name] = joined(ofService[name])
	}
	asked, gaps := map[place][]span{}, map[place][]span{}
	for _, v := range observed {
		asked[place{v.Service, v.Node}] = append(asked[place{v.Service, v.Node}], v.During())
	}
	for at, lists := range asked {
		gaps[at] = slices.DeleteFunc(span{To: never}.Without(joined(lists)),
			func(gap span) bool { return gap.Length() <= m.bounds.Sync })
	}
	for _, d := range all {
		var unseen []span
		revived := revivals[d.id]
		if m.protected(d) {
			revived = ofService[d.id.Service]
		}
		for _, viewer := range d.nodes {
			for _, gap := range d.span.Among(gaps[place{d.id.Service, viewer}]) {
				if d.inHealth && len(gap.Among(revived)) > 0 {
					unseen = append(unseen, gap)
				}
			}
		}
		var pieces []difference
		for _, d.span = range d.span.Without(joined(unseen)) {
			pieces = append(pieces, d)
		}
		if len(unseen) > 0 {
			pieces = m.lasting(pieces)
		}
		if found = append(found, pieces...); len(pieces) == 0 {
			unconfirmed++
		}
	}
	return found, unconfirmed
}

// revivals returns the periods in which a heartbeat that may have found an instance unhealthy reaches the nodes.
func (m *registryModel) revivals(i *instanceModel) (all []span) {
	healthyUntil := never
	for _, a := range i.actions {
		if a.Call == model.Heartbeat && a.Returned >= healthyUntil {
			all = append(all, span{From: a.Invoked, To: m.due(a)})
		}
		if facts.SignOfLife(a) && a.Acknowledged() {
			healthyUntil = m.soonest(a.Invoked, i.promises.UnhealthyAfter)
		}
	}
	return joined(all)
}
