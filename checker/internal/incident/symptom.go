package incident

import (
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/track"
	"muster/checker/verdict"
)

// symptom names the harm of a check in phase n.
func (t *inquiry) symptom(c *allowed.Check, n int, kind verdict.IncidentKind) verdict.Symptom {
	const ofHealth = allowed.Unhealthy | allowed.StillHealthy | allowed.Misjudged
	switch found := c.Mismatch(c.States); {
	case c.Duplicate != nil || c.IsInvented():
		return verdict.WrongData
	case kind != verdict.Late && t.lost(c, n):
		return verdict.LostWrite
	case t.ephemeral && found&allowed.Missing != 0:
		return verdict.MissingInstance
	case t.ephemeral && found&(allowed.Overdue|allowed.Lingering) != 0:
		return verdict.DeadInstance
	case found != 0 && found&^ofHealth == 0:
		return verdict.WrongHealth
	}
	return verdict.StaleRead
}

// lost reports whether a node has lost a write that its check in phase n misses, instead of being behind. What a
// subscriber misses may still be at its node, whose own incident says so.
func (t *inquiry) lost(c *allowed.Check, n int) bool {
	if c.List.Pushed() {
		return false
	}
	inPhase := n >= 0 && track.SameEntry(t.phases[n].Entry, c.Entry)
	steppedBack := inPhase && t.undone[&t.phases[n]] != nil && t.isUndone(c, &t.phases[n])
	return steppedBack || t.showsLaterWrite(c) || t.overwrittenUnseen(c, t.in.End())
}

// showsLaterWrite reports whether a list of persistent instances shows a write that was sent after one that it misses
// was acknowledged. No replica that is only behind has such a state.
func (t *inquiry) showsLaterWrite(c *allowed.Check) bool {
	written, missed := t.model.FirstMissed(t.instance, c.Entry, c.List.Answered)
	return missed && !t.ephemeral && allowed.NewestShown(t.model.ChecksOf(c.List.View, false, nil)) > written
}

// OfRead returns the incident of a list of persistent instances that no order of the operations explains.
func OfRead(in history.Input, v facts.View, e verdict.Evidence) verdict.Incident {
	i := Of(verdict.Wrong, e)
	m := allowed.Of(in)
	for _, c := range m.ChecksOf(v, false, nil) {
		if c.Duplicate == nil && c.Written(v.Asked).Admit(c.Entry) {
			continue
		}
		t := inquiryOf(in, subject{v.Node, c.Instance.ID, false})
		i.Symptoms = union(i.Symptoms, []verdict.Symptom{t.symptom(&c, t.phaseOf(v), verdict.Wrong)})
	}
	if len(i.Symptoms) == 0 { // it misses a write that only an earlier read has shown
		i.Symptoms = []verdict.Symptom{verdict.StaleRead}
	}
	return i
}

// usualSymptom returns the symptom of an incident to which its property has given none.
func usualSymptom(property verdict.Property, kind verdict.IncidentKind) verdict.Symptom {
	switch property {
	case verdict.Stored, verdict.KeysLinearizable, verdict.Linearizable, verdict.LocalReads, verdict.Alike:
		if kind == verdict.Wrong {
			return verdict.LostWrite // nothing rules that out
		}
		return verdict.StaleRead
	case verdict.Services:
		if kind != verdict.Late { // its checker does not ask whether another node has the write
			return verdict.LostWrite
		}
		return verdict.StaleRead
	case verdict.Fresh:
		if kind != verdict.Wrong {
			return verdict.StaleRead
		}
	case verdict.Available:
		if kind != verdict.Wrong {
			return verdict.Outage
		}
	case verdict.Served:
		return verdict.FailedRequests
	case verdict.Probed:
		return verdict.WrongHealth
	}
	return verdict.OtherSymptom
}
