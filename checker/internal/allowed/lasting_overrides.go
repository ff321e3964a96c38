package allowed

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
)

// A fault may cost an instance its override, and in some systems so may a new registration. That happens then, or not
// at all. An override that is still in force once the cluster has recovered must stay:
//
//	operator    disable
//	node of e1           | killed |<- Converge ->|
//	e1                      register
//	lists         - - - - - - - - - - - - - - - - -|<- Converge ->|- - - a
//	                      a may return . . . . . . . . . . . . . .       ^ violated
//
// Only routine operations are followed in this way. Clients replace their own overrides within seconds.

// followOverrides sets Instance.overriddenPeriods for the instances of routine operations.
func (m *Model) followOverrides(in history.Input) {
	followed := map[*Instance]bool{}
	for _, r := range in.Routine() {
		if r.Invoked.Instance == nil {
			continue
		}
		if i := m.Instance(history.ActionOf(r.Operation).ID, r.Invoked.Ephemeral); !followed[i] {
			followed[i] = true
			i.overriddenPeriods = m.overriddenPeriods(i, in.Record(i.IsEphemeral).Observed())
		}
	}
}

// overriddenPeriods returns the periods of at least Bounds.Converge in which a calm cluster had an instance, and all
// observers saw what only an override explains.
func (m *Model) overriddenPeriods(i *Instance, observed []*facts.View) (periods []facts.Span) {
	isOpen := false
	for _, v := range observed {
		if v.Service != i.ID.Service {
			continue
		}
		plain := States{Overrides: noOverride}
		plain.Add(i.Registrations.Possible(Reading{Span: v.During()}))
		isOverridden := facts.Within(i.presentPeriods, v.Asked, v.Answered) && !plain.Admit(v.Entry(i.ID.Key))
		switch last := len(periods) - 1; {
		case isOverridden && isOpen:
			periods[last].To = v.Asked
		case isOverridden:
			periods = append(periods, facts.Span{From: v.Asked, To: v.Asked})
		}
		isOpen = isOverridden
	}
	return slices.DeleteFunc(periods, func(s facts.Span) bool { return s.Length() < m.Bounds.Converge })
}

// confirmedAt returns the latest time before a moment at which an override had been in force for Bounds.Converge, or 0.
func (m *Model) confirmedAt(i *Instance, before time.Duration) time.Duration {
	for _, period := range slices.Backward(i.overriddenPeriods) {
		if period.From+m.Bounds.Converge <= before {
			return min(period.To, before)
		}
	}
	return 0
}

// TakenOffline returns the update that keeps the instance out of all lists in these states, or nil.
func (s States) TakenOffline() *facts.Action {
	if s.MustBeDisabled() {
		return s.Overrides[0]
	}
	return nil
}
