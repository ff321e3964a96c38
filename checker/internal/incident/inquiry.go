package incident

import (
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/track"
)

// subject is an instance as one viewer lists it.
type subject struct {
	viewer    string
	id        facts.InstanceID
	ephemeral bool
}

// inquiry compares one track with the model, to find out what explains a mismatch.
type inquiry struct {
	subject
	in       history.Input
	model    *allowed.Model
	instance *allowed.Instance
	phases   track.Track
	// undone holds, for each phase that steps back, the last list that showed a later write.
	undone map[*track.Phase]*facts.View
	// lastLate caches the period that IsLate has looked at last, and its result.
	lastLate struct {
		facts.Span
		late bool
	}
}

func inquiryOf(in history.Input, s subject) *inquiry {
	return history.Cached(in, s, func(in history.Input) *inquiry {
		t := &inquiry{
			subject: s, in: in, model: allowed.Of(in), instance: allowed.Of(in).Instance(s.id, s.ephemeral),
			phases: track.Of(in, s.ephemeral).Named(s.id.Service, s.viewer).Track(s.id.Key),
			undone: map[*track.Phase]*facts.View{},
		}
		t.findStepsBack()
		return t
	})
}

// findStepsBack fills undone. It explains each phase by the earliest write that can have followed the write of the
// phase before, so that it finds only the steps that are certain.
func (t *inquiry) findStepsBack() {
	reached, newest := time.Duration(-1), (*track.Phase)(nil)
	for n := range t.phases {
		p := &t.phases[n]
		writes := t.instance.WritesOf(t.instance.State(p.Entry))
		writes = writes[:sort.Search(len(writes), func(i int) bool { return writes[i].From > p.Lists[0].Answered })]
		mayHaveExpired := t.ephemeral && p.Entry == nil
		switch next := slices.IndexFunc(writes, func(w facts.Span) bool { return w.To >= reached }); {
		case next >= 0:
			reached, newest = max(reached, writes[next].From), p
		case len(writes) > 0 && !mayHaveExpired && newest.Lists[0].Answered <= p.Last().Asked:
			t.undone[p] = newest.Last()
		}
	}
}

// phaseOf is like Track.At for the time of a list. A watch may deliver several lists at one moment.
func (t *inquiry) phaseOf(v facts.View) int {
	last := t.phases.At(v.Asked)
	for n := last; n >= 0 && t.phases[n].Last().Asked >= v.Asked; n-- {
		if track.SameEntry(t.phases[n].Entry, v.Entry(t.id.Key)) {
			return n
		}
	}
	return last
}

// check compares one of the viewer's lists with the model.
func (t *inquiry) check(v facts.View) *allowed.Check {
	c := t.model.NewCheck(t.instance, t.model.ListOf(v, t.ephemeral))
	c.Entry = v.Entry(t.id.Key)
	service := t.model.Services[t.id.Service]
	if !v.ListsTwice(t.id.Key) && service != nil && len(service.Settings.Writes) == 0 {
		return &c
	}
	// Under a protect threshold, its health depends on the whole list.
	checks := t.model.ChecksOf(v, t.ephemeral, nil)
	if n := slices.IndexFunc(checks, func(c allowed.Check) bool { return c.Instance.ID == t.id }); n >= 0 {
		return &checks[n]
	}
	return &c
}

// keptState reports whether the viewer has shown one replica's state throughout a period. A node that restarts may
// replay its log. During a fault, a subscriber or a load balancer may change to a replica that is behind, and so may a
// node that lets any replica answer.
func (t *inquiry) keptState(period facts.Span) bool {
	node, known := t.model.Numbers[t.viewer]
	if t.in.Traits().ReadsAnyReplica { // any earlier fault may have left that replica behind
		return t.model.Calm(facts.Span{From: min(period.From, t.model.Bounds.Start), To: period.To})
	}
	if !known {
		return t.model.Calm(period)
	}
	return !t.model.HasRestarted(node, period)
}
