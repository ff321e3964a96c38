package tolerance

import (
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/reach"
)

// This file says what a list may show while it may be out of date: a state that existed after its viewer was last up
// to date. So it has each instance that has been alive ever since, and none that had gone by then.
//
//	the cause                  |==================
//	a is alive     =================================    must be listed
//	b is alive     ======                               must not be listed
//	c is alive     ===================                  may be listed
//	the list                                   [--]

// oldLists holds the rules under which a run's lists may be out of date.
type oldLists struct {
	*reach.Groups
	rules           []NamedRule[rule[facts.View]]
	readsAnyReplica bool
}

func oldListsOf(in history.Input, site *Site[facts.View]) oldLists {
	return history.Cached(in, site, func(in history.Input) oldLists {
		return oldLists{reach.Of(in), site.rules.granted(in), in.Traits().ReadsAnyReplica}
	})
}

// lastCurrent returns a moment, up to a given one, at which no rule let a viewer be out of date. It is at most 0 if
// there is none. It may overlook a gap between two causes that is shorter than Bounds.Sync.
func (o oldLists) lastCurrent(v facts.View, by time.Duration) time.Duration {
	v.Sampled = v.Pushed()
	outdated := func(at time.Duration) bool {
		v.Asked = at
		v.Answered = at
		applies := func(r NamedRule[rule[facts.View]]) bool { return r.Rule.applies(v) }
		return at > 0 && slices.ContainsFunc(o.rules, applies)
	}
	if !outdated(by) {
		return by
	}
	for outdated(by - o.Bounds.Sync) {
		by -= o.Bounds.Sync
	}
	steps := sort.Search(int(o.Bounds.Sync/time.Millisecond), func(n int) bool {
		return !outdated(by - time.Duration(n)*time.Millisecond)
	})
	return by - time.Duration(steps)*time.Millisecond
}

// sources returns the views whose states an old list may show. Each spans a period in which one node ran, like a slow
// read. bounded is false if any past state is possible: a node that has restarted may be replaying its log, and a list
// that a subscriber still holds was judged when it arrived.
func (o oldLists) sources(v facts.View) (views []facts.View, bounded bool) {
	if v.Pushed() && v.Sampled {
		return nil, false
	}
	since := v.Asked
	own, isNode := o.Numbers[v.Node]
	if !isNode {
		since = o.lastCurrent(v, v.Asked)
		earlier := v
		earlier.Asked = since
		earlier.Answered = since
		views = append(views, earlier)
	}
	for node, name := range o.Nodes {
		running := func(e *reach.Epoch) bool { return e.RunningNodes.Has(node) }
		if isNode && node != own && !o.mayAnswerFor(node, own, v) {
			continue
		}
		source := facts.View{Service: v.Service, Node: name, Sender: name, Filter: v.Filter}
		period := facts.Span{From: o.lastCurrent(source, since), To: v.Answered}
		if period.From <= 0 || o.mayReplay(node, period, v) {
			return nil, false
		}
		for _, part := range period.Among(o.Periods(running)) {
			source.Asked = max(part.From, period.From)
			source.Answered = min(part.To-1, period.To)
			views = append(views, source)
		}
	}
	return views, true
}

// mayAnswerFor reports whether a replica can have answered a read that another node got.
func (o oldLists) mayAnswerFor(replica, asked int, v facts.View) bool {
	return o.readsAnyReplica && !o.Always(v.During(), func(e *reach.Epoch) bool {
		return !e.PossiblePeers[asked].Has(replica)
	})
}

// mayReplay reports whether a list may come from a node that has restarted in a period, and has yet to replay its log.
func (o oldLists) mayReplay(node int, period facts.Span, v facts.View) bool {
	if sender, known := o.Numbers[v.Sender]; known && node != sender && !o.mayAnswerFor(node, sender, v) {
		return false
	}
	for _, e := range slices.Backward(o.During(facts.Span{From: period.From, To: v.Asked})) {
		if e.StartedNodes.Has(node) {
			break
		}
		if e.Majority.Has(node) { // it has caught up
			period.From = max(period.From, e.From)
			break
		}
	}
	return o.HasRestarted(node, period)
}

// widen adds the states of an old list. Its sources may have needed one of the other widenings.
func (o oldLists) widen(c *allowed.Check, s *allowed.States, others []NamedRule[Widening]) {
	views, bounded := o.sources(c.List.View)
	if !bounded {
		c.AddPast(s)
	}
	for _, v := range views {
		earlier := c.Model.NewCheck(c.Instance, c.Model.ListOf(v, c.Instance.IsEphemeral))
		earlier.Entry = c.Entry
		states := earlier.States
		for _, w := range others {
			w.Rule.Widen(&earlier, &states)
		}
		c.AddEarlier(s, &earlier, states)
	}
}

// OldestHorizon returns the time before which even an old list must show all acknowledged persistent writes.
func OldestHorizon(in history.Input, v facts.View) time.Duration {
	o := oldListsOf(in, Durable)
	views, bounded := o.sources(v)
	if !bounded {
		return 0
	}
	horizon := o.Horizon(v)
	for _, source := range views {
		horizon = min(horizon, o.Horizon(source))
	}
	return horizon
}

// expiringEarly returns widenings for a weakness that also removes live instances, which no old list explains. Their
// overrides may expire with them.
func expiringEarly(rules func(history.Input) []rule[facts.View]) func(history.Input) []Widening {
	return func(in history.Input) (all []Widening) {
		for _, r := range rules(in) {
			all = append(all, Widening{"an instance has expired early while " + r.when,
				func(c *allowed.Check, s *allowed.States) {
					if c.Instance.IsEphemeral && r.applies(c.List.View) {
						s.LoseIf(true)
						c.AddPastOverrides(s)
					}
				}})
		}
		return all
	}
}
