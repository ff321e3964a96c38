package checker

import "slices"

// loseIf adds the states of an instance whose signs of life did not arrive.
func (s *states) loseIf(lost bool) {
	if lost {
		s.heard.From = longAgo
	}
}

// ignoring returns a reading that need not show the lost writes. nil stands for all.
func (c *check) ignoring(read reading, lost func(action) bool) reading {
	return reading{read.span, func(w action) bool {
		if lost == nil {
			return false
		}
		required := read.shows == nil || read.shows(w)
		return required && !lost(w)
	}}
}

// undo adds the states that the list may show if some writes were lost.
func (c *check) undo(s *states, lost func(action) bool) {
	s.add(c.published.possible(c.ignoring(c.read, lost)))
}

// addSent adds some of the writes that were sent before the list's answer.
func (c *check) addSent(s *states, chosen func(*action) bool) {
	s.writes = slices.Clip(s.writes)
	for n := range c.sentBy() {
		if chosen(&c.actions[n]) {
			s.writes = append(s.writes, &c.actions[n])
		}
	}
}

// addPastOverrides adds every override that the instance has ever had.
func (c *check) addPastOverrides(s *states) {
	s.overrides = append(c.overridesAt(c.instanceModel, c.ignoring(c.committed, nil)), s.overrides...)
}

// addPast adds every state that the instance has ever had, with either health, and also listed twice.
func (c *check) addPast(s *states) {
	c.undo(s, func(action) bool { return true })
	c.addPastOverrides(s)
	s.heard, s.mayProtect, s.twice = span{From: longAgo, To: never}, true, true
}
