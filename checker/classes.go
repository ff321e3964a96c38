package checker

import (
	"slices"
	"sort"

	"muster/internal/base/facts"
	"muster/model"
)

// This file compares every list with the model in allowed.go. Each instance of each list is one check, and falls into
// one class for each property that it concerns: right, unconstrained, excused or wrong.

// intent is what the client of an ephemeral instance wants at the time of a list, whatever the faults.
type intent int

const (
	// changing: it has not registered yet, or its last change is not due.
	changing intent = iota
	// live: it is registered and sends heartbeats. silent: it is registered and has stopped.
	live
	silent
	// withdrawn: it is deregistered.
	withdrawn
)

// situation is a check with the facts by which the properties choose their checks.
type situation struct {
	*check
	intent intent
	// write is the last acknowledged write that is due, or nil.
	write *action
	// recent is set if its last sign of life was sent too lately for it to turn unhealthy, and mute if the client is
	// silent.
	recent, mute bool
}

func (c *check) situation() situation {
	s := situation{check: c}
	if !c.ephemeral {
		return s
	}
	writes, unwritten := c.published.possible(reading{span: c.During()})
	removals := 0
	for _, w := range writes {
		if w.Call == model.Deregister {
			removals++
		}
		if s.write == nil && w.Acknowledged() && c.due(*w) < c.Asked {
			s.write = w
		}
	}
	last := lastSign(c.actions, c.Answered)
	s.recent = last != nil && c.Answered <= last.Invoked+c.promises.UnhealthyAfter
	s.mute = !s.recent || len(c.During().Among(c.silences[last.Client])) > 0
	switch {
	case unwritten || last == nil:
	case removals == len(writes):
		s.intent = withdrawn
	case removals == 0 && s.mute:
		s.intent = silent
	case removals == 0:
		s.intent = live
	}
	return s
}

// tally holds the classes of one property's checks.
type tally struct {
	*listProperty
	counter
	wrong   wrongViews
	verdict Verdict
	excused *excuses[*check]
	rules   []granted[widening]
	// right holds the instances that had a right check.
	right map[*instanceModel]bool
	// early counts the wrong checks that lack the instance, or show it as unhealthy.
	early int
	// reduced is set if a check was constrained at a node that did not reach all members.
	reduced bool
}

// classes holds the tallies of all properties of lists.
type classes struct {
	tallies []*tally
	// persistent is set once the lists of persistent instances are counted. Few properties need them.
	persistent bool
	expiries   expiries
	readers    readers
}

func (all *classes) of(property Property) *tally {
	return all.tallies[slices.IndexFunc(all.tallies, func(t *tally) bool { return t.property == property })]
}

// tallyOf returns the tally of a property. All properties share one pass over the lists.
func (in runInput) tallyOf(property Property) (*tally, *classes) {
	type key struct{}
	m, counted := in.registry(), cached(in, key{}, func(runInput) **classes { return new(*classes) })
	all := *counted
	*counted = nil // a panic must not leave half of the counts to the next property
	if all == nil {
		all = &classes{}
		for n := range listProperties {
			all.tallies = append(all.tallies, newTally(in, &listProperties[n]))
		}
		m.classify(in, all, true)
	}
	t := all.of(property)
	if t.persistent && !all.persistent {
		all.persistent = true
		m.classify(in, all, false)
	}
	*counted = all
	return t, all
}

func newTally(in runInput, p *listProperty) *tally {
	t := &tally{listProperty: p, counter: counter{Unit: p.unit}, right: map[*instanceModel]bool{}}
	t.wrong.verdict = &t.verdict
	t.rules, t.excused = widenings(in, p.property, "instance")
	return t
}

// classify counts the checks of all lists of ephemeral or of persistent instances.
func (m *registryModel) classify(in runInput, all *classes, ephemeral bool) {
	r := in.record(ephemeral)
	views := slices.Concat(r.Views, r.Selections)
	for _, s := range in.subscriptions() {
		if s.ephemeral == ephemeral && !s.sampled() {
			views = append(views, s.pushes...)
		}
	}
	var checks []check
	for n, v := range views {
		l, service := m.listOf(v, ephemeral), m.services[v.Service]
		if service == nil {
			service = &serviceModel{}
		}
		checks = m.checksOf(service, l, ephemeral, checks[:0])
		m.protect(service, l, checks)
		var reader *reader
		if n < len(r.Views) {
			reader = all.readers.next(v, ephemeral)
		}
		for number := range checks {
			s := checks[number].situation()
			found := s.mismatch(s.allowed) | reader.follow(s.check, number)
			all.expiries.note(s, found)
			for _, t := range all.tallies {
				t.add(s, found, reader)
			}
		}
	}
}

// checksOf appends a check for each instance that was written to a service or that a list shows.
func (m *registryModel) checksOf(s *serviceModel, l *list, ephemeral bool, checks []check) []check {
	for _, i := range s.instances {
		if i.ephemeral == ephemeral {
			checks = append(checks, m.newCheck(i, l))
		}
	}
	written, next := len(checks), 0
	for n := range l.Listed {
		listed := &l.Listed[n]
		at, known := next, next < written && checks[next].id.Key == listed.Key() // lists are usually sorted
		if !known {
			at, known = sort.Find(written, func(n int) int { return listed.Key().Compare(checks[n].id.Key) })
		}
		next = at + 1
		if !known {
			unwritten := m.instanceOf(instanceID{Service: l.Service, Key: listed.Key()}, ephemeral, nil)
			at, checks = len(checks), append(checks, m.newCheck(unwritten, l))
		}
		if c := &checks[at]; c.shown == nil {
			c.shown = listed
		} else {
			c.second = listed
		}
	}
	return checks
}

// add puts a check into its class, if it concerns the property. A mismatch that the property names always does.
func (t *tally) add(s situation, found mismatch, r *reader) {
	if !s.ephemeral && !t.persistent {
		return
	}
	switch {
	case found != 0 && t.names(s, found):
		t.count(true)
		t.addMismatch(s, found, r)
	case t.concerns(s, r) && t.count(t.property == MonotonicReads || s.constrained()):
		if s.shown != nil || t.property == NoGhost {
			t.right[s.instanceModel] = true
		}
		if t.judgesHealth && s.shown != nil && s.recent && !s.early(s.allowed, s.promises.UnhealthyAfter) {
			t.AnyHealth++
		}
		if t.property == Spread && !t.reduced {
			t.reduced = !s.always(s.During(), func(e *epoch) bool { return e.linkedToAll(s.origins) == e.members })
		}
	}
}

// addMismatch counts a check as excused if the property's tolerances add the state that it shows, and else as wrong.
func (t *tally) addMismatch(s situation, found mismatch, r *reader) {
	widened, left := s.allowed, found
	for _, w := range t.rules {
		w.rule.widen(s.check, &widened)
		left = s.mismatch(widened)
		if left&miswritten != 0 {
			// A late update explains an instance that lingers with its values, and none with other values.
			left |= found & lingering
		}
		if !t.names(s, left) {
			of := excusedCase{tolerance: w.tolerance, id: s.id}
			if found&lingering != 0 && s.write != nil && t.property != AsWritten {
				of.client, of.op, t.excused.nouns[w.tolerance] = s.write.Client, s.write.Op, "deregistration"
			}
			t.Excused++
			t.excused.count(of, viewEvidence(s.view, s.id, "%s", t.why(s, found, r)))
			return
		}
	}
	t.Wrong++
	if found&tooSoon != 0 {
		t.early++
	}
	if t.property == NoGhost { // its deregistration may be excused, and its age not
		found = left
	}
	t.wrong.add(s.view, s.id, "%s", t.why(s, found, r))
}

// sentBy returns the instance's actions that were sent before the list was answered.
func (c *check) sentBy() []action { return c.actions[:facts.Sent(c.actions, c.Answered)] }
