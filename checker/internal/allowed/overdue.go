package allowed

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/internal/reach"
)

// PassedAge is an age that an ephemeral instance had certainly reached before a fault restarted its timers. The zero
// value stands for none.
type PassedAge struct {
	// Age was counted from Since, and had to be noticed within watch.
	Age, Since time.Duration
	watch      *reach.ExpiryWatch
}

// TimerStart returns the latest time from which the nodes may count until an age.
func (s States) TimerStart(age time.Duration) time.Duration {
	if s.PassedAge.watch != nil && age <= s.PassedAge.Age {
		return min(s.PassedAge.Since, s.TimerStarts.To)
	}
	return s.TimerStarts.To
}

// Renew adds the states of an instance whose timers began again at a moment, which may be never.
func (s *States) Renew(at time.Duration) {
	s.TimerStarts.To = max(s.TimerStarts.To, at)
	s.PassedAge.Since = max(s.PassedAge.Since, at)
}

// findPassedAge returns the greatest age that was due before a fault, and that the list's nodes cannot have forgotten.
// arrival is LastArrival.
func (c *Check) findPassedAge(arrival time.Duration) PassedAge {
	g, l := c.Groups, c.List
	promises := &c.Instance.Promises
	for _, age := range []time.Duration{promises.RemovedAfter, promises.UnhealthyAfter} {
		limit := age + promises.ExpirySlack
		if arrival+limit >= l.Asked || l.Origins.Empty() {
			continue
		}
		for w := range g.WatchesOver(limit, l.Answered) {
			if arrival+limit >= w.To {
				break
			}
			since := g.LastRestart(max(arrival, w.From), limit, w.To)
			if g.Latest(since, limit) < min(w.To, l.Asked) && g.Binds(w, l.Origins, l.During()) {
				return PassedAge{Age: age, Since: since, watch: w}
			}
		}
	}
	return PassedAge{}
}

// ExcuseOverdue lets the fault restart the timers after all, if a widening would have excused the instance just before
// it, at any node that had to notice its age.
func (c *Check) ExcuseOverdue(s *States, widen func(*Check, *States)) {
	w := s.PassedAge.watch
	if w == nil || c.Entry == nil {
		return
	}
	isExcused := slices.ContainsFunc(c.Groups.NamesOf(w.Nodes), func(node string) bool {
		v := facts.View{Service: c.List.Service, Node: node, Sender: node, Asked: w.To - 1, Answered: w.To - 1}
		then := c.Model.NewCheck(c.Instance, c.Model.ListOf(v, true))
		then.Entry = c.Entry
		then.States.PassedAge = PassedAge{}
		states := then.States
		widen(&then, &states)
		return states.TimerStarts.To > then.States.TimerStarts.To && !then.IsLate(states, s.PassedAge.Age)
	})
	if isExcused {
		s.PassedAge = PassedAge{}
	}
}
