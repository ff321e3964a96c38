package incident

import (
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/model"
)

// subject is an instance as one viewer lists it.
type subject struct {
	viewer    string
	id        facts.InstanceID
	ephemeral bool
}

// track is what one viewer has listed of one instance.
type track struct {
	subject
	in       history.Input
	model    *allowed.Model
	instance *allowed.Instance
	// phases are in the order of time.
	phases []phase
	// lastLate caches the period that IsLate has looked at last, and its result.
	lastLate struct {
		facts.Span
		late bool
	}
}

// phase is a series of lists with the same entry, or with none.
type phase struct {
	entry *model.Instance
	twice bool
	lists []*facts.View
	// undoes is the last list that showed a later write than this phase can, or nil.
	undoes *facts.View
}

func (p *phase) last() *facts.View { return p.lists[len(p.lists)-1] }

// listsByViewer returns the lists that show the viewers' own states, in the order of their requests. A subscription
// ends with the list that it then held.
func listsByViewer(in history.Input, ephemeral bool) map[facts.Place][]*facts.View {
	type key bool
	return history.Cached(in, key(ephemeral), func(in history.Input) map[facts.Place][]*facts.View {
		views := slices.Concat(in.Record(ephemeral).Views, in.Record(ephemeral).Selections)
		for _, s := range in.Subscriptions() {
			if s.Ephemeral == ephemeral && !s.Sampled() && len(s.Pushes) > 0 {
				held := *s.Pushes[len(s.Pushes)-1]
				held.Asked, held.Answered, held.Sampled = s.Span.To, s.Span.To, true
				views = append(append(views, s.Pushes...), &held)
			}
		}
		facts.SortByRequest(views)
		all := map[facts.Place][]*facts.View{}
		for _, v := range slices.DeleteFunc(views, (*facts.View).FromLeader) {
			at := facts.Place{Service: v.Service, Node: v.Node}
			all[at] = append(all[at], v)
		}
		return all
	})
}

func trackOf(in history.Input, s subject) *track {
	return history.Cached(in, s, func(in history.Input) *track {
		t := &track{subject: s, in: in, model: allowed.Of(in), instance: allowed.Of(in).Instance(s.id, s.ephemeral)}
		lists := listsByViewer(in, s.ephemeral)[facts.Place{Service: s.id.Service, Node: s.viewer}]
		for _, v := range lists {
			if v.Filter.Includes(s.id.Key.Cluster) && !v.Filter.HealthyOnly {
				t.add(v)
			}
		}
		t.findStepsBack()
		return t
	})
}

func (t *track) add(v *facts.View) {
	entry, last := v.Entry(t.id.Key), len(t.phases)-1
	twice := v.ListsTwice(t.id.Key)
	if last < 0 || !sameEntry(t.phases[last].entry, entry) || t.phases[last].twice != twice {
		t.phases, last = append(t.phases, phase{entry: entry, twice: twice}), last+1
	}
	t.phases[last].lists = append(t.phases[last].lists, v)
}

func sameEntry(a, b *model.Instance) bool {
	if a == nil || b == nil {
		return a == b
	}
	return history.SameInstance(*a, *b)
}

// findStepsBack sets phase.undoes. It explains each phase by the earliest write that can have followed the write of the
// phase before, so that it finds only the steps that are certain.
func (t *track) findStepsBack() {
	reached, newest := time.Duration(-1), (*phase)(nil)
	for n := range t.phases {
		p := &t.phases[n]
		writes := t.instance.WritesOf(t.instance.State(p.entry))
		writes = writes[:sort.Search(len(writes), func(i int) bool { return writes[i].From > p.lists[0].Answered })]
		mayHaveExpired := t.ephemeral && p.entry == nil
		switch next := slices.IndexFunc(writes, func(w facts.Span) bool { return w.To >= reached }); {
		case next >= 0:
			reached, newest = max(reached, writes[next].From), p
		case len(writes) > 0 && !mayHaveExpired && newest.lists[0].Answered <= p.last().Asked:
			p.undoes = newest.last()
		}
	}
}

// at returns the index of the phase that the viewer was in at a moment, or -1 before its first list.
func (t *track) at(moment time.Duration) int {
	return sort.Search(len(t.phases), func(n int) bool { return t.phases[n].lists[0].Asked > moment }) - 1
}

// phaseOf is like at for the time of a list. A watch may deliver several lists at one moment.
func (t *track) phaseOf(v facts.View) int {
	last := t.at(v.Asked)
	for n := last; n >= 0 && t.phases[n].last().Asked >= v.Asked; n-- {
		if sameEntry(t.phases[n].entry, v.Entry(t.id.Key)) {
			return n
		}
	}
	return last
}

// check compares one of the viewer's lists with the model.
func (t *track) check(v facts.View) *allowed.Check {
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
func (t *track) keptState(period facts.Span) bool {
	node, known := t.model.Numbers[t.viewer]
	if t.in.Traits().ReadsAnyReplica { // any earlier fault may have left that replica behind
		return t.model.Calm(facts.Span{From: min(period.From, t.model.Bounds.Start), To: period.To})
	}
	if !known {
		return t.model.Calm(period)
	}
	return !t.model.HasRestarted(node, period)
}
