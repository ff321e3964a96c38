package scenarios_test

import (
	"cmp"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
)

// records holds a run's records for auditStory. It applies the terms of package checker/story to each list,
// and shares no code with the checkers. It knows neither changes of membership nor updates of persistent instances.
type records struct {
	checker.Input
	operations []model.Operation
	lists      []heldList
	writes     map[namedInstance][]model.Operation
	silences   map[string][][2]time.Duration
}

type namedInstance struct {
	service   model.Service
	key       model.InstanceKey
	ephemeral bool
}

// heldList is a list that a node answered, or that a subscriber held.
type heldList struct {
	holder, client  string
	service         model.Service
	asked, answered time.Duration
	instances       []model.Instance
	// call is Query, Observe or Pushed. It is empty for a push that the subscriber still holds.
	call   model.Call
	strict bool
}

func readRecords(t *testing.T, folder run.Folder) *records {
	in, _, err := checker.ReadInput(folder)
	require.NoError(t, err)
	in.Bounds = in.Bounds.OrDefaults()
	r := &records{
		Input: in, operations: in.History.Operations(), writes: map[namedInstance][]model.Operation{},
		silences: map[string][][2]time.Duration{},
	}
	for _, o := range r.operations {
		switch sent := o.Invoked; {
		case sent.Instance != nil:
			key := sent.Instance.Key()
			key.Cluster = cmp.Or(key.Cluster, model.DefaultCluster)
			id := namedInstance{sent.Service, key, sent.Ephemeral}
			r.writes[id] = append(r.writes[id], o)
		case (sent.Call == model.Query || sent.Call == model.Observe) && succeeded(o):
			r.lists = append(r.lists, heldList{
				cmp.Or(o.Completed.Node, sent.Node), sent.Client, sent.Service, sent.T, o.Completed.T,
				o.Completed.Instances, sent.Call, sent.Read == model.ReadLinearizable,
			})
		}
	}
	all := in.History.Records
	for i, e := range all {
		next := func(call model.Call) time.Duration {
			for _, later := range all[i+1:] {
				if later.Client == e.Client && later.Call == call {
					return later.T
				}
			}
			return in.Run.Lasted
		}
		switch e.Call {
		case model.ClientSilent:
			r.silences[e.Client] = append(r.silences[e.Client], [2]time.Duration{e.T, next(model.ClientResumed)})
		case model.Pushed:
			until, call := next(model.Pushed), model.Pushed
			for at := e.T; at < until; at, call = at+500*time.Millisecond, "" {
				r.lists = append(r.lists, heldList{e.Client, e.Client, e.Service, at, at, e.Instances, call, false})
			}
			r.lists = append(r.lists,
				heldList{e.Client, e.Client, e.Service, until - 1, until - 1, e.Instances, "", false})
		}
	}
	slices.SortStableFunc(r.lists, func(a, b heldList) int { return cmp.Compare(a.answered, b.answered) })
	return r
}

func succeeded(o model.Operation) bool { return o.Completed.Phase == model.OK }

func (l heldList) find(key model.InstanceKey) *model.Instance {
	if at := slices.IndexFunc(l.instances, func(i model.Instance) bool { return i.Key() == key }); at >= 0 {
		return &l.instances[at]
	}
	return nil
}

// live reports whether an ephemeral instance must be listed throughout a period.
func (r *records) live(id namedInstance, from, to time.Duration) bool {
	has := func(test func(model.Operation) bool) bool { return slices.ContainsFunc(r.writes[id], test) }
	known := func(o model.Operation) bool {
		return o.Invoked.Call != model.Deregister && o.Invoked.Call != model.Update && succeeded(o) &&
			o.Completed.T+r.Bounds.Sync <= from
	}
	return id.ephemeral && has(func(on model.Operation) bool {
		if on.Invoked.Call != model.Register || !known(on) || has(func(off model.Operation) bool {
			return off.Invoked.Call == model.Deregister && off.Invoked.T < to && off.Completed.T > on.Invoked.T
		}) {
			return false
		}
		return !slices.ContainsFunc(r.silences[on.Invoked.Client], func(s [2]time.Duration) bool {
			return s[0] < to && !has(func(sign model.Operation) bool { return sign.Invoked.T >= s[1] && known(sign) })
		})
	})
}

// gone reports whether a list came after the deregistration of an ephemeral instance.
func (r *records) gone(id namedInstance, l heldList) bool {
	writes := r.writes[id]
	return slices.ContainsFunc(writes, func(off model.Operation) bool {
		return off.Invoked.Call == model.Deregister && succeeded(off) && off.Completed.T+r.Bounds.Sync <= l.asked &&
			!slices.ContainsFunc(writes, func(on model.Operation) bool {
				return on.Invoked.Call == model.Register && on.Completed.Phase != model.Fail &&
					on.Completed.T > off.Invoked.T && on.Invoked.T < l.answered
			})
	})
}

// wrong returns what is wrong with an instance in a list.
func (r *records) wrong(id namedInstance, l heldList) facts.Flaw {
	switch shown := l.find(id.key); {
	case !id.ephemeral:
		return r.stale(id, l)
	case shown == nil && r.live(id, l.asked, l.answered):
		return facts.FlawMissing
	case shown != nil && !shown.Healthy && r.live(id, l.asked, l.answered):
		return facts.FlawUnhealthy
	case shown != nil && r.gone(id, l):
		return facts.FlawLingering
	}
	return facts.FlawNone
}

// stale is wrong for a persistent instance.
func (r *records) stale(id namedInstance, l heldList) facts.Flaw {
	horizon, shown := l.asked-r.Bounds.Sync, l.find(id.key)
	if l.strict {
		horizon = l.asked
	}
	var due model.Record
	for _, w := range r.writes[id] {
		if succeeded(w) && w.Completed.T < horizon {
			due = w.Invoked
		}
	}
	explains := func(w model.Operation) bool {
		written := w.Invoked.Instance
		if w.Invoked.T > l.answered || w.Completed.Phase == model.Fail || succeeded(w) && w.Completed.T < due.T {
			return false
		} else if w.Invoked.Call == model.Deregister || shown == nil {
			return w.Invoked.Call == model.Deregister && shown == nil
		}
		return shown.Weight == written.Weight && maps.Equal(shown.Metadata, written.Metadata)
	}
	switch {
	case shown == nil && due.Call == "", slices.ContainsFunc(r.writes[id], explains):
		return facts.FlawNone
	case shown == nil:
		return facts.FlawLost
	case due.Call == model.Deregister:
		return facts.FlawUndeleted
	}
	return facts.FlawOutdated
}

// wrongStretch is a series of lists of one holder in which an instance was wrong.
type wrongStretch struct {
	id       namedInstance
	holder   string
	how      facts.Flaw // in the last list
	from, to time.Duration
	lists    []int
	// last is set if the holder has no later list, and late if a list is wrong even with the allowance of Bounds.Sync.
	last, late bool
}

// stretches returns the wrong stretches that outlast Bounds.Sync, in the order of their beginnings.
func (r *records) stretches() (all []*wrongStretch) {
	type place struct {
		id     namedInstance
		holder string
	}
	exact := *r
	exact.Bounds.Sync = 0
	open, before := map[place]*wrongStretch{}, map[place]heldList{}
	for i, l := range r.lists {
		for id := range r.writes {
			if id.service != l.service {
				continue
			}
			at, how := place{id, l.holder}, exact.wrong(id, l)
			s := open[at]
			near := s != nil && l.answered-s.to <= r.Bounds.Sync
			if near {
				s.to = l.answered
			}
			if s != nil && (!near || how == facts.FlawNone || id.ephemeral && how != s.how) {
				s.to, s.last, s, open[at] = exact.wrongUntil(s), false, nil, nil
			}
			if s == nil && how != facts.FlawNone {
				s = &wrongStretch{id: id, holder: l.holder, from: l.answered, to: l.answered, last: true}
				if last, exists := before[at]; exists && l.answered-last.answered <= r.Bounds.Sync {
					s.from = exact.wrongFrom(id, l, last.asked)
				}
				open[at], all = s, append(all, s)
			}
			if before[at] = l; s != nil {
				s.how, s.lists, s.late = how, append(s.lists, i), s.late || r.wrong(id, l) != facts.FlawNone
			}
		}
	}
	all = slices.DeleteFunc(all, func(s *wrongStretch) bool { return !s.late })
	slices.SortStableFunc(all, func(a, b *wrongStretch) int { return cmp.Compare(a.from, b.from) })
	return all
}

// wrongFrom returns the first acknowledgement after a moment that made the state of a wrong list wrong. If it was wrong
// at that moment already, wrongFrom returns the time of the list.
func (r *records) wrongFrom(id namedInstance, l heldList, after time.Duration) time.Duration {
	wrongAt := func(t time.Duration) bool {
		then := l
		then.asked = t
		return r.wrong(id, then) != facts.FlawNone
	}
	for _, w := range r.writes[id] {
		if t := w.Completed.T; !wrongAt(after) && succeeded(w) && after < t && t <= l.asked && wrongAt(t+1) {
			return t
		}
	}
	return l.answered
}

// wrongUntil returns the end of a stretch, or the earlier moment at which its ephemeral instance's client changed it.
func (r *records) wrongUntil(s *wrongStretch) time.Duration {
	last, moments := r.lists[s.lists[len(s.lists)-1]], []time.Duration{s.to}
	for _, w := range r.writes[s.id] {
		moments = append(moments, w.Invoked.T)
	}
	for _, silence := range r.silences[r.writes[s.id][0].Invoked.Client] {
		moments = append(moments, silence[0])
	}
	from := last.answered
	for _, t := range slices.Sorted(slices.Values(moments)) {
		if last.answered = t + 1; s.id.ephemeral && from <= t && t < s.to && r.wrong(s.id, last) != s.how {
			return t
		}
	}
	return s.to
}
