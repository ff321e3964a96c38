package incident

import (
	"slices"

	"muster/checker/internal/allowed"
	"muster/internal/base/facts"
	"muster/model"
)

// impossible says what the viewer did if no delay explains a check in phase n, and otherwise returns "".
func (t *track) impossible(c *allowed.Check, n int) string {
	found := c.Mismatch(c.Allowed)
	switch {
	case c.Second != nil && !c.Instance.Connected: // the copy of an old connection may be removed late
		return "listed an instance twice"
	case c.Invented():
		return "listed an instance as nobody had written it"
	case found == allowed.Misjudged && c.List.Filter.HealthyOnly && !c.Shown.Healthy:
		return "listed an unhealthy instance against the filter"
	case c.List.Linearizable() && !t.ephemeral:
		return StaleRead
	case n <= 0 || !sameEntry(t.phases[n].entry, c.Shown):
		return ""
	}
	p, before := &t.phases[n], &t.phases[n-1]
	if p.undoes != nil && t.undone(p) {
		return "undid an acknowledged write"
	}
	if !t.keptState(facts.Span{From: before.last().Asked, To: p.lists[0].Answered}) {
		return ""
	}
	// An expiry that was allowed when it happened, as during a cut, may be repaired late.
	change := t.check(*p.lists[0])
	atChange := change.Mismatch(change.Allowed) & found
	switch {
	case atChange&allowed.Missing != 0 && t.ephemeral && c.Allowed.Explain(before.entry):
		return "dropped an instance before it could expire"
	case atChange&allowed.Unhealthy != 0 && before.entry != nil && before.entry.Healthy:
		return "listed an instance as unhealthy too early"
	case atChange&allowed.Overdue != 0 && before.entry == nil && n > 1:
		return "listed an expired instance again"
	}
	return ""
}

// StaleRead is the Incident.What of a linearizable read that misses a write.
const StaleRead = "answered a linearizable read with an old state"

// undone reports whether a step back has undone a write. After a restart that may be a delay instead, unless the write
// is lost: no node shows it from then on.
func (t *track) undone(p *phase) bool {
	period := facts.Span{From: p.undoes.Asked, To: p.lists[0].Answered}
	// After a fault, old overrides may arrive later than a new registration.
	inOrder := len(t.instance.Overrides.Writes) == 0 || t.model.Calm(period)
	if inOrder && t.keptState(period) {
		return true
	}
	shown := t.instance.State(p.undoes.Entry(t.id.Key))
	return !t.anyShows(func(other *phase) bool {
		current := other.undoes == nil && other.lists[0].Answered <= p.lists[0].Asked &&
			!sameEntry(other.entry, p.entry)
		hasWrite := current || t.instance.State(other.entry) == shown
		return hasWrite && other.last().Asked >= p.lists[0].Asked
	})
}

// overwrittenUnseen reports whether a check misses the instance's latest write, and no node has ever listed that write.
// The mismatch then ended only because a further write replaced it, and not because the viewer caught up.
func (t *track) overwrittenUnseen(c *allowed.Check) bool {
	written, missed := t.model.FirstMissed(t.instance, c.Shown, c.List.Answered)
	sentSince := c.SentBy()[min(facts.Sent(t.instance.Actions, written), len(c.SentBy())):]
	if !missed || slices.ContainsFunc(sentSince, func(a facts.Action) bool { return a.Call != model.Heartbeat }) {
		return false
	}
	states := t.model.Written(t.instance, written+1, c.List.Answered)
	return !t.anyShows(func(p *phase) bool { return p.last().Answered >= written && states.Admit(p.entry) })
}

// anyShows reports whether the viewer or any node has a phase of the instance that meets a condition.
func (t *track) anyShows(meets func(*phase) bool) bool {
	for _, viewer := range append([]string{t.viewer}, t.model.Nodes...) {
		for _, p := range trackOf(t.in, subject{viewer, t.id, t.ephemeral}).phases {
			if meets(&p) {
				return true
			}
		}
	}
	return false
}
