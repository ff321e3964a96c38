package lists

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/reach"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model"
)

// This file compares every list with the model of package allowed. Each instance of each list is one check, and falls
// into one class for each property that it concerns: right, unconstrained, excused or wrong.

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
	*allowed.Check
	intent intent
	// write is the last acknowledged write that is due, or nil.
	write *facts.Action
	// recent is set if its last sign of life is at most UnhealthyAfter old.
	recent bool
	// mute is set if that sign is older, or its client is dead.
	mute bool
}

func situationOf(c *allowed.Check) situation {
	s := situation{Check: c}
	if !c.Instance.IsEphemeral {
		return s
	}
	writes, unwritten := c.Instance.Registrations.Possible(allowed.Reading{Span: c.List.During()})
	removals := 0
	for _, w := range writes {
		if w.Call == model.Deregister {
			removals++
		}
		if s.write == nil && w.Acknowledged() && c.Groups.Due(*w) < c.List.Asked {
			s.write = w
		}
	}
	last := history.LastSign(c.Instance.Actions, c.List.Answered)
	s.recent = c.IsRecent()
	s.mute = !s.recent || !c.Model.IsAlive(last.Client, c.List.During())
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
	in history.Input
	*listProperty
	conclude.Counter
	wrong   conclude.WrongViews
	verdict verdict.Verdict
	excused *tolerance.Excuses[*allowed.Check]
	rules   []tolerance.NamedRule[tolerance.Widening]
	late    *tolerance.Excuses[tolerance.Push]
	// mismatches are the wrong checks.
	mismatches []incident.Mismatch
	// right holds the instances that had a right check.
	right map[*allowed.Instance]bool
	// early counts the wrong checks that lack the instance, or show it as unhealthy.
	early int
	// reduced is set if a check was constrained at a node that did not reach all members.
	reduced bool
}

// classes holds the tallies of all properties of lists.
type classes struct {
	tallies []*tally
	// complete is set unless a pass over the lists is in progress.
	complete bool
	// persistent is set once the lists of persistent instances are counted. Few properties need them.
	persistent bool
	expiries   expiries
	readers    readers
}

func (all *classes) of(property verdict.Property) *tally {
	return all.tallies[slices.IndexFunc(all.tallies, func(t *tally) bool { return t.property == property })]
}

// tallyOf returns the tally of a property. All properties share one pass over the lists.
func tallyOf(in history.Input, property verdict.Property) (*tally, *classes) {
	type key struct{}
	all := history.Cached(in, key{}, func(history.Input) *classes { return &classes{} })
	if !all.complete { // this is the first call, or a panic has left half of the counts
		*all = classes{}
		for n := range listProperties {
			all.tallies = append(all.tallies, newTally(in, &listProperties[n]))
		}
		classify(allowed.Of(in), in, all, true)
	}
	t := all.of(property)
	if t.persistent && !all.persistent {
		all.persistent, all.complete = true, false
		classify(allowed.Of(in), in, all, false)
	}
	all.complete = true
	return t, all
}

func newTally(in history.Input, p *listProperty) *tally {
	t := &tally{in: in, listProperty: p, Counter: conclude.Counting(p.unit), right: map[*allowed.Instance]bool{}}
	t.wrong.Verdict = &t.verdict
	t.rules, t.excused = p.site.Widenings(in, "instance")
	t.late = new(tolerance.Excuses[tolerance.Push])
	if p.property != verdict.MonotonicReads { // no delay explains a step back
		t.late = tolerance.Subscribers.For(in, "instance")
	}
	return t
}

// classify counts the checks of all lists of ephemeral or of persistent instances.
func classify(m *allowed.Model, in history.Input, all *classes, ephemeral bool) {
	r := in.Record(ephemeral)
	views := slices.Concat(r.Views, r.Selections)
	for _, s := range in.Subscriptions() {
		if s.Ephemeral == ephemeral && !s.Sampled() {
			views = append(views, s.Pushes...)
		}
	}
	var checks []allowed.Check
	for n, v := range views {
		var reader *reader
		if n < len(r.Views) {
			reader = all.readers.next(in, v, ephemeral)
		}
		if reader == nil || !reader.last.isRepeatedBy(v) {
			checks = m.ChecksOf(*v, ephemeral, checks)
			all.judge(v, checks, reader)
			continue
		}
		reader.last.list.Answered = v.Answered // a step back names the last list before it
		for i, t := range all.tallies {
			t.addRight(reader.last.right[i])
		}
	}
}

// judge counts the checks of a view. Its reader may be nil.
func (all *classes) judge(v *facts.View, checks []allowed.Check, r *reader) {
	right := make([]rightChecks, len(all.tallies))
	isSteady := len(checks) > 0
	for number := range checks {
		s := situationOf(&checks[number])
		found := s.Mismatch(s.States) | r.follow(s.Check, number)
		isSteady = isSteady && s.Instance.IsEphemeral && found == 0 && s.intent != silent
		all.expiries.note(s, found)
		for i, t := range all.tallies {
			t.add(s, found, r, &right[i])
		}
	}
	for i, t := range all.tallies {
		t.addRight(right[i])
	}
	switch {
	case r == nil:
	case isSteady:
		first := &checks[0]
		r.last = steadyList{v, first.List, first.Model.SteadyUntil(first.List, checks), right}
	default:
		r.last = steadyList{}
	}
}

// rightChecks counts the checks of a list that concern a property and do not violate it.
type rightChecks struct{ constrained, unconstrained, anyHealth int }

func (t *tally) addRight(c rightChecks) {
	t.Total += c.constrained + c.unconstrained
	t.Judged += c.constrained
	t.Unconstrained += c.unconstrained
	t.AnyHealth += c.anyHealth
}

// steadyList is a reader's last list, if its checks stand for those of its repeats; see allowed.Model.SteadyUntil.
type steadyList struct {
	// view is nil if there is no such list. list is what the reader's positions refer to.
	view  *facts.View
	list  *allowed.List
	until time.Duration
	// right holds its checks for each tally.
	right []rightChecks
}

// isRepeatedBy reports whether the checks stand for those of the reader's next view.
func (s *steadyList) isRepeatedBy(v *facts.View) bool {
	first := s.view
	if first == nil || v.Asked < first.Asked || max(first.Answered, v.Answered) >= s.until {
		return false
	}
	isSameSource := v.Node == first.Node && v.Sender == first.Sender && v.Filter == first.Filter
	return isSameSource && history.SharedList(v.Listed, first.Listed)
}

// add puts a check into its class, if it concerns the property. A mismatch that the property names always does. The
// other checks are counted in right.
func (t *tally) add(s situation, found allowed.Mismatch, r *reader, right *rightChecks) {
	if !s.Instance.IsEphemeral && !t.persistent {
		return
	}
	switch {
	case found != 0 && t.names(s, found):
		t.addMismatch(s, found, r)
	case !t.concerns(s, r):
	case t.property != verdict.MonotonicReads && !s.IsConstrained():
		right.unconstrained++
	default:
		right.constrained++
		if s.Entry != nil || t.property == verdict.NoGhost {
			t.right[s.Instance] = true
		}
		if t.judgesHealth && s.Entry != nil && s.recent && !s.IsEarly(s.States, s.Instance.Promises.UnhealthyAfter) {
			right.anyHealth++
		}
		if t.property == verdict.Spread && !t.reduced {
			t.reduced = !s.Groups.Always(s.List.During(), func(e *reach.Epoch) bool {
				return e.LinkedToAll(s.List.Origins) == e.Members
			})
		}
	}
}

// addMismatch counts a check as excused if the property's tolerances add the state that it shows, and else as wrong.
func (t *tally) addMismatch(s situation, found allowed.Mismatch, r *reader) {
	widened, left := s.States, found
	for _, w := range t.rules {
		w.Rule.Widen(s.Check, &widened)
		left = s.Mismatch(widened)
		if left&allowed.Miswritten != 0 {
			// A late update explains an instance that lingers with its values, and none with other values.
			left |= found & allowed.Lingering
		}
		if !t.names(s, left) {
			of := tolerance.Case{Tolerance: w.Tolerance, ID: s.Instance.ID}
			if found&allowed.Lingering != 0 && s.write != nil && t.property != verdict.AsWritten {
				of.Client, of.Op, t.excused.Nouns[w.Tolerance] = s.write.Client, s.write.Op, "deregistration"
			}
			t.Count(true)
			t.Excused++
			t.excused.Count(of, conclude.ViewEvidence(s.List.View, s.Instance.ID, "%s", t.why(s, found, r)))
			return
		}
	}
	t.Count(true)
	if s.List.Pushed() && t.late.Any() {
		evidence := conclude.ViewEvidence(s.List.View, s.Instance.ID, "%s", t.why(s, found, r))
		push := tolerance.Push{IsOnlyLate: incident.IsLate(t.in, mismatchOf(s.Check, evidence))}
		if t.late.Excuse(push, tolerance.Case{ID: s.Instance.ID}, evidence) {
			t.Excused++
			return
		}
	}
	t.Wrong++
	if found&allowed.TooSoon != 0 {
		t.early++
	}
	if t.property == verdict.NoGhost { // its deregistration may be excused, and its age not
		found = left
	}
	m := mismatchOf(s.Check, t.wrong.Add(s.List.View, s.Instance.ID, "%s", t.why(s, found, r)))
	if t.property == verdict.MonotonicReads {
		m.Impossible = "showed a client an older state than it had read before"
	}
	t.mismatches = append(t.mismatches, m)
}

// mismatchOf returns what incidents need to know of a wrong check.
func mismatchOf(c *allowed.Check, e verdict.Evidence) incident.Mismatch {
	v := c.List.View
	if v.Pushed() { // the model dates it back while packets are lost
		v.Asked = v.Answered
	}
	return incident.Mismatch{View: v, ID: c.Instance.ID, Ephemeral: c.Instance.IsEphemeral, Evidence: e}
}
