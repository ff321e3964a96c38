package allowed

import (
	"slices"

	"muster/checker/facts"
	"muster/checker/internal/reach"
	"muster/model"
)

// Pair is two viewers of a service. committed is set if they are compared on something that a majority must commit.
type Pair struct {
	Viewers     [2]string
	Service     model.Service
	NeedsCommit bool
}

// AgreementPeriods returns the periods in which two viewers must agree: two nodes by reach.Groups.MustAgree, or a
// subscriber with any viewer while the cluster is calm.
func (m *Model) AgreementPeriods(p Pair) []facts.Span {
	if all, cached := m.agreementPeriods[p]; cached {
		return all
	}
	a, knownA := m.Numbers[p.Viewers[0]]
	b, knownB := m.Numbers[p.Viewers[1]]
	var all, behind []facts.Span
	for _, viewer := range p.Viewers {
		if _, known := m.Numbers[viewer]; !known {
			behind = facts.Joined(slices.Concat(behind, m.CatchUpPeriods(viewer, p.Service), m.ClientLosses))
		}
	}
	for _, period := range m.Periods(func(e *reach.Epoch) bool {
		if knownA && knownB {
			followsSameLeader := e.StableNodes.Has(a) || e.Commits(b)
			bothCommit := e.Commits(a) && followsSameLeader
			canAgree := !p.NeedsCommit || bothCommit
			return m.MustAgree(e, a, b) && canAgree
		}
		runsA := !knownA || e.RunningNodes.Has(a)
		runsB := !knownB || e.RunningNodes.Has(b)
		return e.IsCalm && runsA && runsB
	}) {
		all = append(all, period.Without(behind)...)
	}
	m.agreementPeriods[p] = all
	return all
}
