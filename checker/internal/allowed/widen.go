package allowed

import (
	"slices"

	"muster/checker/facts"
	"muster/checker/internal/reach"
	"muster/model/run"
)

// LoseIf adds the states of an instance whose signs of life did not arrive.
func (s *States) LoseIf(lost bool) {
	if lost {
		s.TimerStarts.From = reach.LongAgo
	}
}

// Ignoring returns a reading that need not show the lost writes. nil stands for all.
func (c *Check) Ignoring(read Reading, lost func(facts.Action) bool) Reading {
	return Reading{Span: read.Span, Shows: func(w *facts.Action) bool {
		if lost == nil {
			return false
		}
		required := read.Shows == nil || read.Shows(w)
		return required && !lost(*w)
	}}
}

// Undo adds the states that the list may show if some writes were lost.
func (c *Check) Undo(s *States, lost func(facts.Action) bool) {
	s.Add(c.Instance.Registrations.Possible(c.Ignoring(c.List.WriteReading, lost)))
}

// AddSent adds some of the writes that were sent before the list's answer.
func (c *Check) AddSent(s *States, chosen func(*facts.Action) bool) {
	s.Writes = slices.Clip(s.Writes)
	for n := range c.SentBy() {
		if chosen(&c.Instance.Actions[n]) {
			s.Writes = append(s.Writes, &c.Instance.Actions[n])
		}
	}
}

// AddPastOverrides adds every override that the instance has ever had.
func (c *Check) AddPastOverrides(s *States) {
	s.Overrides = append(c.Model.overridesAt(c.Instance, c.Ignoring(c.List.commitReading, nil)), s.Overrides...)
}

// AddPast adds every state that the instance has ever had, with either health, and also listed twice.
func (c *Check) AddPast(s *States) {
	c.Undo(s, func(facts.Action) bool { return true })
	c.AddPastOverrides(s)
	s.LoseIf(true)
	s.Renew(facts.Never)
	s.MayProtect = true
	s.MayListTwice = true
}

// AddEarlier adds some states of an earlier check of the same instance, with the ages that they had then.
func (c *Check) AddEarlier(s *States, earlier *Check, then States) {
	s.Writes = slices.Concat(then.Writes, s.Writes)
	s.MayBeRemoved = s.MayBeRemoved || then.MayBeRemoved
	s.Overrides = slices.Concat(then.Overrides, s.Overrides)
	s.TimerStarts.From = min(s.TimerStarts.From, then.TimerStarts.From+c.List.Answered-earlier.List.Answered)
	if _, existed := earlier.Exists(then); existed {
		s.Renew(facts.Never)
	}
	// The protect threshold depends on the other instances of that time, and two entries may have overlapped.
	s.MayProtect = true
	s.MayListTwice = s.MayListTwice || c.Instance.HasConnection || c.Model.MayBelongToNodes() || c.List.mustProtect
}

// MayBelongToNodes reports whether each node that registers an instance may have its own entry of it. That is so if
// the run does not say.
func (m *Model) MayBelongToNodes() bool {
	shows := m.Traits.Shows
	return shows == nil || shows.Duplicates == run.DuplicatesByNode || shows.Duplicates == run.DuplicatesAnyhow
}

// SentBy returns the instance's actions that were sent before the list was answered.
func (c *Check) SentBy() []facts.Action {
	return c.Instance.Actions[:facts.Sent(c.Instance.Actions, c.List.Answered)]
}

// IsInvented reports whether the list shows the instance in a state that it has never had.
func (c *Check) IsInvented() bool {
	past := c.States
	c.AddPast(&past)
	return c.Mismatch(past)&(Miswritten|Lingering) != 0
}
