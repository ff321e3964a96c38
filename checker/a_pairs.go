package checker

import (
	"slices"

	"muster/model"
)

// pair is two viewers of a service. committed is set if they are compared on something that a majority must commit.
type pair struct {
	viewers   [2]string
	service   model.Service
	committed bool
}

// together returns the periods in which two viewers must agree: two nodes in one stable group, or a subscriber with any
// viewer while the cluster is calm.
func (m *registryModel) together(p pair) []span {
	if all, cached := m.pairs[p]; cached {
		return all
	}
	a, knownA := m.numbers[p.viewers[0]]
	b, knownB := m.numbers[p.viewers[1]]
	var all, behind []span
	for _, viewer := range p.viewers {
		if _, known := m.numbers[viewer]; !known {
			behind = joined(slices.Concat(behind, m.catchingUp(viewer, p.service), m.clientLosses))
		}
	}
	for _, period := range m.periods(func(e *epoch) bool {
		if knownA && knownB {
			canAgree := !p.committed || e.commits(a)
			return e.stable.has(a) && e.reach[a].has(b) && canAgree
		}
		runsA := !knownA || e.running.has(a)
		runsB := !knownB || e.running.has(b)
		return e.calm && runsA && runsB
	}) {
		all = append(all, period.Without(behind)...)
	}
	m.pairs[p] = all
	return all
}
