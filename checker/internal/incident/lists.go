package incident

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/track"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// Mismatch is one instance in one list that violates a property.
type Mismatch struct {
	View      facts.View
	ID        facts.InstanceID
	Ephemeral bool
	Evidence  verdict.Evidence
	// Impossible is the Incident.What if the property knows that no delay explains the list, and otherwise empty.
	Impossible string
}

// OfLists returns the incidents of some mismatches, before they are grouped. Those that belong to one phase of a viewer
// give one incident.
func OfLists(in history.Input, mismatches []Mismatch) (all []verdict.Incident) {
	type series struct {
		subject
		impossible string
	}
	mismatches = slices.SortedStableFunc(slices.Values(mismatches), func(a, b Mismatch) int {
		return cmp.Compare(a.View.Asked, b.View.Asked)
	})
	covered, wrongUntil := map[series]time.Duration{}, map[subject]time.Duration{}
	for _, m := range mismatches {
		of := series{subject{m.View.Node, m.ID, m.Ephemeral}, m.Impossible}
		if until, found := covered[of]; found && m.View.Answered < until {
			continue
		}
		t := inquiryOf(in, of.subject)
		i := t.incident(m)
		covered[of] = min(i.To, t.nextChange(m.View)) // the next phase may be worse
		if i.Kind == verdict.Wrong {
			wrongUntil[of.subject] = i.To
		}
		if i.Kind == verdict.Wrong || i.To > wrongUntil[of.subject] { // otherwise it only continues a wrong one
			all = append(all, i)
		}
	}
	return all
}

// IsLate reports whether a mismatch belongs to a late incident.
func IsLate(in history.Input, m Mismatch) bool {
	t := inquiryOf(in, subject{m.View.Node, m.ID, m.Ephemeral})
	if last := &t.lastLate; m.View.Answered < last.From || m.View.Answered >= last.To {
		i := t.incident(m)
		last.From, last.To, last.late = m.View.Answered, min(i.To, t.nextChange(m.View)), i.Kind == verdict.Late
	}
	return t.lastLate.late
}

// nextChange returns when the phase after that of a list begins, or never.
func (t *inquiry) nextChange(v facts.View) time.Duration {
	if next := t.phaseOf(v) + 1; next < len(t.phases) {
		return t.phases[next].Lists[0].Answered
	}
	return facts.Never
}

// incident returns the incident that begins with a mismatch.
func (t *inquiry) incident(m Mismatch) (i verdict.Incident) {
	c, n := t.check(m.View), t.phaseOf(m.View)
	until, recovered := t.recovery(c, n)
	if what := cmp.Or(m.Impossible, t.impossible(c, n)); what != "" {
		i = wrong(what, m.Evidence, until)
	} else if recovered && t.overwrittenUnseen(c, until) {
		i = wrong("lost an acknowledged write, which no node ever listed", m.Evidence, until)
	} else {
		what, deadline := t.delay(c, n)
		i = deadline.Missed(what, m.Evidence, until, recovered)
	}
	i.Symptoms = []verdict.Symptom{t.symptom(c, n, i.Kind)}
	return i
}

// recovery returns the time of the first list that ends the mismatch of a check in phase n. Without one, it returns
// that of the viewer's last list.
func (t *inquiry) recovery(c *allowed.Check, n int) (at time.Duration, recovered bool) {
	at = c.List.Answered
	// A later write may make the list of a dead subscription right again. Only a push shows that it lives.
	alive := !c.List.Pushed()
	for after, p := range t.phases[max(n, 0):] {
		for _, v := range p.Lists {
			sameBacklog := after > 0 && v.Asked == c.List.Asked // a watch may deliver several lists at one moment
			if v.Asked <= c.List.Asked && !sameBacklog {
				continue
			}
			alive = alive || !v.Sampled
			ended := alive && t.ends(c, v, p.Entry)
			node, known := t.model.Numbers[t.viewer]
			if ended && known && t.model.HasRestarted(node, facts.Span{From: at, To: v.Asked}) {
				return at, false // it never caught up by itself
			}
			at = v.Answered
			if ended {
				return at, true
			}
		}
	}
	return at, false
}

// ends reports whether a later list with an entry ends the mismatch of a check.
func (t *inquiry) ends(c *allowed.Check, later *facts.View, entry *model.Instance) bool {
	if c.Duplicate != nil {
		return !later.ListsTwice(t.id.Key)
	}
	// A list that missed a write must show that write or a later one.
	written, missed := t.model.FirstMissed(t.instance, c.Entry, c.List.Answered)
	if missed && !c.States.Admit(c.Entry) {
		if t.model.Written(t.instance, written+1, later.Answered).Admit(entry) {
			return true
		}
	}
	unchanged := t.instance.State(entry) == t.instance.State(c.Entry)
	ofHealth := c.Mismatch(c.States)&^(allowed.Unhealthy|allowed.StillHealthy|allowed.Misjudged) == 0
	if ofHealth {
		unchanged = track.SameEntry(entry, c.Entry)
	}
	if unchanged && !t.model.Calm(later.During()) { // a fault only suspends what the viewer must show
		return false
	}
	again := t.check(*later)
	return again.Mismatch(again.States) == 0
}

// delay says in what way a check in phase n is out of date, and which deadline it has missed.
func (t *inquiry) delay(c *allowed.Check, n int) (what string, d Deadline) {
	found, at := c.Mismatch(c.States), c.List.Asked
	if found&(allowed.Overdue|allowed.StillHealthy) != 0 {
		return t.overdue(c, found)
	}
	written, missed := t.model.FirstMissed(t.instance, c.Entry, c.List.Answered)
	if !missed {
		written = t.model.LastDue(t.id.Service, at)
	}
	d = After(t.in, "a write", written, facts.BoundSync)
	switch {
	case c.Duplicate != nil:
		what = "listed instances twice"
	case !t.ephemeral:
		what = "served old persistent instances"
	case found&allowed.Missing != 0:
		what = "lacked live instances"
	case found&allowed.Unhealthy != 0:
		what = "listed live instances as unhealthy"
	case found&allowed.Lingering != 0:
		what = "listed deregistered instances"
	default:
		what = "served old ephemeral instances"
	}
	if t.ephemeral && found&allowed.TooSoon != 0 && n > 0 { // only the next sign of life undoes an expiry
		heard := history.HeardAgain(t.instance.Actions, t.phases[n].Lists[0].Asked)
		if sign := After(t.in, "a sign of life", heard, facts.BoundSync); heard > written && sign.end() <= at {
			d = sign
		}
	}
	// A node that restarts must show the writes that were due before from its first answer, so no time limit applies.
	if started, lately := t.startBefore(at); lately && d.end() < started {
		return what, Deadline{"the restart", started, verdict.Bound{Origin: verdict.OriginDefault}}
	}
	return what, d.OrRecovery(t.in, at)
}

// overdue is delay for a silent instance.
func (t *inquiry) overdue(c *allowed.Check, found allowed.Mismatch) (what string, d Deadline) {
	what, age := "listed silent instances as healthy", t.instance.Promises.UnhealthyAfter
	if found&allowed.Overdue != 0 {
		what, age = "listed expired instances", t.instance.Promises.RemovedAfter
	}
	start := c.States.TimerStart(age)
	d = After(t.in, "their timeout of "+words.Bound(age), start+age, facts.BoundExpirySlack)
	if start > c.LastArrival() {
		d.Event += " (which a fault had restarted)"
	}
	// A client with another protocol than the load's has that protocol's default slack.
	if slack := t.instance.Promises.ExpirySlack; slack != d.Bound.Limit {
		d.Bound.Limit, d.Bound.Origin = slack, verdict.OriginDefault
	}
	return what, d
}

// startBefore returns the viewer's last start, if that lies less than Bounds.Converge before a moment.
func (t *inquiry) startBefore(at time.Duration) (started time.Duration, found bool) {
	node, known := t.model.Numbers[t.viewer]
	for _, e := range t.model.During(facts.Span{From: at - t.in.Bounds.Converge, To: at}) {
		if known && e.StartedNodes.Has(node) && e.From > at-t.in.Bounds.Converge {
			started, found = e.From, true
		}
	}
	return started, found
}
