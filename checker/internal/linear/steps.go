package linear

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
)

// step is a write or a list of a persistent service, as input to the linearizability search.
type step struct {
	reads bool
	// write is set for a write, listing for a list.
	write   model.Write
	listing model.Listing
	// The step took effect at one moment between these two. A write of unknown outcome returns never.
	invoked  time.Duration
	returned time.Duration
	// recorded is the step as the history has it, if narrow has made this one.
	recorded *step

	client string
	op     int64
	node   string
	mode   model.ReadMode
}

type stepID struct {
	client string
	op     int64
}

func (s step) id() stepID { return stepID{s.client, s.op} }

// stepsOf returns a service's writes and judged queries, in the order of invocation.
func stepsOf(r facts.Record, service model.Service, judged func(facts.View) bool) []step {
	var steps []step
	for _, a := range r.Actions {
		if a.ID.Service == service && a.Call != model.Heartbeat {
			steps = append(steps, step{
				write: model.NewWrite(a.Call, a.Instance), invoked: a.Invoked, returned: a.Effective(),
				client: a.Client, op: a.Op, node: a.Node,
			})
		}
	}
	var listed []model.Instance
	var listing model.Listing // of listed
	for _, v := range r.Views {
		if v.Service == service && v.Call == model.Query && judged(*v) {
			if !history.SharedList(v.Listed, listed) {
				listed = v.Listed
				listing = model.NewListing(listed)
			}
			steps = append(steps, step{
				reads: true, listing: listing, invoked: v.Asked, returned: v.Answered,
				client: v.Client, op: v.Op, node: v.Node, mode: v.Read,
			})
		}
	}
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.invoked, b.invoked) })
	return steps
}

// keysOf returns the instances that steps write or list, in a fixed order.
func keysOf(steps []step) []model.InstanceKey {
	seen := map[model.InstanceKey]bool{}
	var listed []model.InstanceKey
	for _, s := range steps {
		if !s.reads {
			seen[s.write.Key()] = true
		} else if keys := s.listing.Keys(); !slices.Equal(keys, listed) {
			listed = keys
			for _, key := range keys {
				seen[key] = true
			}
		}
	}
	return facts.SortedKeys(seen, model.InstanceKey.Compare)
}

// only projects steps onto one instance. A service is linearizable only if each instance is. The converse does not
// hold, because a list shows all instances at one moment.
func only(steps []step, key model.InstanceKey) []step {
	var of []step
	for _, s := range steps {
		if s.reads {
			s.listing = s.listing.Only(key)
			of = append(of, s)
		} else if s.write.Key() == key {
			of = append(of, s)
		}
	}
	return of
}

// until returns the prefix of the history at a moment, with writes in flight left open. A prefix of a linearizable
// history is linearizable.
func until(steps []step, moment time.Duration) []step {
	var before []step
	for _, s := range steps {
		switch {
		case s.invoked > moment, s.reads && s.returned > moment:
			continue
		case s.returned > moment:
			s.returned = facts.Never
		}
		before = append(before, s)
	}
	return before
}

// observation is what one list showed of one instance.
type observation struct {
	shows             string
	invoked, returned time.Duration
}

// narrow makes the search cheaper without changing its result. A list shows the effect of the last write of every
// instance, so some writes' intervals can be narrowed:
//
//   - A list that only one write can explain comes after it, so the write took effect before the list returned; and the
//     write comes after all others that had returned before the list began.
//   - A list that shows something else, which no write after this one can explain, comes before it, so the write took
//     effect after the list began.
//
// For example, an unanswered write of version 7 need not be tried around everything that follows:
//
//	register 7  [------------------------------------- - -
//	list 6           [----]
//	list 7                         [----]
//	so               [------------------]
//
// Instances with an Update are left alone, because their listed content is unknown.
//
// It takes every list to be right, so one wrong list moves writes away from correct ones. Narrowed intervals can show
// that there is no order, but not which list is to blame.
func narrow(steps []step) []step {
	narrowed := slices.Clone(steps)
	for i := range narrowed {
		narrowed[i].recorded = cmp.Or(steps[i].recorded, &steps[i])
	}
	for key, of := range writesIn(narrowed) {
		if of.updated {
			continue
		}
		observations := observationsOf(narrowed, key)
		const passes = 2 // what the first pins down often lets the second pin down more
		for range passes {
			pinBefore(of, observations)
			pinAfter(of, observations)
		}
	}
	return narrowed
}

// asRecorded undoes narrow.
func asRecorded(steps []step) []step {
	steps = slices.Clone(steps)
	for i, s := range steps {
		if s.recorded != nil {
			steps[i] = *s.recorded
		}
	}
	return steps
}

// observationsOf returns what lists showed of an instance, in the order in which they began.
func observationsOf(steps []step, key model.InstanceKey) []observation {
	var observations []observation
	for i := range steps {
		if s := &steps[i]; s.reads {
			observations = append(observations, observation{s.listing.Shows(key), s.invoked, s.returned})
		}
	}
	slices.SortFunc(observations, func(a, b observation) int { return cmp.Compare(a.invoked, b.invoked) })
	return observations
}

// pinBefore narrows each write that alone explains a list. It must take effect before that list returns, and after the
// writes that certainly precede the list.
func pinBefore(writes *writesOn, observations []observation) {
	for _, s := range observations {
		causes, replaced := writes.explain(s)
		unwritten := s.shows == "" && replaced == nil
		if len(causes) != 1 || unwritten {
			continue
		}
		w := causes[0]
		w.returned = min(w.returned, s.returned)
		if replaced != nil && replaced.invoked <= w.returned {
			w.invoked = max(w.invoked, replaced.invoked)
		}
	}
}

// pinAfter moves a write's start past lists that show a state which neither it nor a later write explains.
func pinAfter(writes *writesOn, observations []observation) {
	for _, w := range writes.all.steps {
		first, _ := slices.BinarySearchFunc(observations, w.invoked, func(s observation, t time.Duration) int {
			return cmp.Compare(s.invoked, t)
		})
		for _, s := range observations[first:] {
			if s.invoked > w.returned {
				break
			}
			later := s.shows == w.write.Shows()
			for x := range writes.showing[s.shows].between(&w.invoked, s.returned) {
				if later = later || x != w; later {
					break
				}
			}
			if !later {
				w.invoked = s.invoked
			}
		}
	}
}

// writesOn holds the writes of one instance, together and grouped by effect.
type writesOn struct {
	all     writes
	showing map[string]*writes
	// updated: an Update made the instance's listed content unknown.
	updated bool
}

func writesIn(steps []step) map[model.InstanceKey]*writesOn {
	on := map[model.InstanceKey]*writesOn{}
	for i := range steps {
		s := &steps[i]
		if s.reads {
			continue
		}
		of := on[s.write.Key()]
		if of == nil {
			of = &writesOn{showing: map[string]*writes{}}
			on[s.write.Key()] = of
		}
		if of.showing[s.write.Shows()] == nil {
			of.showing[s.write.Shows()] = &writes{}
		}
		of.all.add(s)
		of.showing[s.write.Shows()].add(s)
		of.updated = of.updated || !s.write.Known()
	}
	for _, of := range on {
		of.all.index()
		for _, showing := range of.showing {
			showing.index()
		}
	}
	return on
}

// explain returns the writes that may have caused an observation: the writes with its effect that were not certainly
// overwritten before the list began. replaced is the latest overwriting write. If it is nil, the list may also show the
// initial state.
func (of *writesOn) explain(s observation) (causes []*step, replaced *step) {
	since := time.Duration(math.MinInt64)
	for w := range of.all.between(&since, s.invoked) {
		newest := replaced == nil || w.invoked >= since
		if w.write.Shows() != s.shows && w.returned < s.invoked && newest {
			replaced, since = w, w.invoked
		}
	}
	for w := range of.showing[s.shows].between(&since, s.returned) {
		causes = append(causes, w)
	}
	return causes, replaced
}

// writes holds an instance's writes in the order of invocation, indexed by time. After indexing, their intervals may
// shrink but not grow.
type writes struct {
	steps, open, answered []*step
	// returned[i] is the latest return in answered[:i+1]. invoked[i] is the earliest invocation in answered[i:].
	returned, invoked []time.Duration
}

func (all *writes) add(w *step) {
	all.steps = append(all.steps, w)
	if w.returned == facts.Never {
		all.open = append(all.open, w)
	} else {
		all.answered = append(all.answered, w)
	}
}

func (all *writes) index() {
	last, first := time.Duration(math.MinInt64), facts.Never
	for _, w := range all.answered {
		last = max(last, w.returned)
		all.returned = append(all.returned, last)
	}
	all.invoked = make([]time.Duration, len(all.answered))
	for i, w := range slices.Backward(all.answered) {
		first = min(first, w.invoked)
		all.invoked[i] = first
	}
}

// between yields the writes that may have taken effect in [*since, until]: open ones first, then the latest first. The
// caller may advance *since while iterating.
func (all *writes) between(since *time.Duration, until time.Duration) iter.Seq[*step] {
	return func(yield func(*step) bool) {
		if all == nil {
			return
		}
		for _, w := range all.open {
			if w.invoked <= until && w.returned >= *since && !yield(w) {
				return
			}
		}
		end := sort.Search(len(all.answered), func(i int) bool { return all.invoked[i] > until })
		for i := end - 1; i >= 0 && all.returned[i] >= *since; i-- {
			if w := all.answered[i]; w.invoked <= until && w.returned >= *since && !yield(w) {
				return
			}
		}
	}
}
