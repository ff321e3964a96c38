package checker

import (
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
)

// starts says when the nodes have shown that their start is complete.
type starts struct {
	*groups
	// served holds when each run of a node first served a request.
	served map[nodeRun]time.Duration
}

// nodeRun identifies a run of a node by the epoch of its start.
type nodeRun struct{ node, epoch int }

func startsOf(in runInput) starts {
	s := starts{groupsOf(in), map[nodeRun]time.Duration{}}
	for _, o := range in.operations() {
		if node, known := s.numbers[nodeOf(o)]; known && o.Completed.Phase == model.OK {
			of := s.runOf(node, o.Invoked.T)
			if first, found := s.served[of]; !found || o.Completed.T < first {
				s.served[of] = o.Completed.T
			}
		}
	}
	return s
}

func (s starts) runOf(node int, at time.Duration) nodeRun {
	i := s.at(at)
	for i > 0 && !s.epochs[i].started.has(node) {
		i--
	}
	return nodeRun{node, i}
}

// unserved returns the nodes that a request may need, and that have served none since their start.
func (s starts) unserved(o *model.Operation) (waiting nodeSet) {
	node, known := s.numbers[nodeOf(o)]
	if !known {
		return waiting
	}
	involved := setOf(node)
	if o.Invoked.Instance != nil { // a write may be forwarded
		involved = involved.union(s.epochs[s.at(o.Invoked.T)].forwardedFrom(involved))
	}
	for node := range involved.all() {
		first, found := s.served[s.runOf(node, o.Invoked.T)]
		waiting.set(node, !found || o.Invoked.T < first)
	}
	return waiting
}

// startsOnFaultyDisks returns the rule of StartNeedsDisk, or none if no disk is ever faulty.
func startsOnFaultyDisks(in runInput) []rule[*model.Operation] {
	if !slices.ContainsFunc(groupsOf(in).epochs, func(e epoch) bool { return !e.faulty.empty() }) {
		return nil
	}
	s := startsOf(in)
	when := "its node has served no request since its start, and its disk is faulty or was lately"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		node, known := s.numbers[nodeOf(o)]
		return known && s.epochs[s.at(o.Invoked.T)].faulty.has(node) && s.unserved(o).has(node)
	}}}
}

// emptyNode returns the rule of EmptyNode, or none if no empty node lacks a member.
func emptyNode(in runInput) []rule[*model.Operation] {
	g, joinedAt, led := groupsOf(in), firstLeaders(in), dependsOnLeader(in)
	// waits reports whether a node, or the majority that it needs, is empty and does not hear from all members.
	waits := func(node int, at time.Duration) bool {
		e := &g.epochs[g.at(at)]
		var waiting nodeSet
		for peer := range e.reach[node].all() {
			first, ever := joinedAt[g.nodes[peer]]
			empty := !ever || first > at
			waiting.set(peer, empty && slices.Contains(g.times.nodes, g.nodes[peer]) &&
				!e.settled[peer].contains(e.members))
		}
		lacksMajority := !waiting.empty() && 2*e.reach[node].minus(waiting).size() <= e.members.size()
		return waiting.has(node) || lacksMajority
	}
	if !slices.ContainsFunc(g.epochs, func(e epoch) bool {
		return slices.ContainsFunc(slices.Collect(e.running.all()), func(node int) bool { return waits(node, e.from) })
	}) {
		return nil
	}
	when := "it needs a node that has never known a leader, and does not hear from all members"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		node, known := g.numbers[nodeOf(o)]
		return known && led(o) && waits(node, o.Invoked.T)
	}}}
}

// disturbedStart returns the rule of EmptyNode for a cluster's first start, or none if all members then reach each
// other. Otherwise a node that waits for its first leader has as long as after any other start.
func disturbedStart(in runInput) []rule[*model.Operation] {
	g := groupsOf(in)
	if g.always(span{To: g.bounds.Start + g.bounds.Sync}, func(e *epoch) bool { return e.quorum == e.members }) {
		return nil
	}
	served := map[string]time.Duration{}
	for _, o := range in.operations() {
		at, found := served[nodeOf(o)]
		first := !found || o.Completed.T < at
		if o.Completed.Phase == model.OK && first {
			served[nodeOf(o)] = o.Completed.T
		}
	}
	when := "its node has yet to serve, after a fault during the cluster's first start"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		at, found := served[nodeOf(o)]
		return found && o.Invoked.T < at && at <= g.latest(g.bounds.Start, g.bounds.Converge)
	}}}
}

// firstLeaders returns when each node first knew a leader, by its events. Without such events, the first answer that
// needed a leader counts for all nodes.
func firstLeaders(in runInput) map[string]time.Duration {
	first := map[string]time.Duration{}
	note := func(node string, at time.Duration) {
		if earlier, found := first[node]; !found || at < earlier {
			first[node] = at
		}
	}
	for _, event := range in.Events {
		if event.Name == run.EventRaftLeader && event.Text("leader") != "" {
			note(event.Machine, event.T)
		}
	}
	if len(first) > 0 {
		return first
	}
	for _, o := range in.operations() {
		if o.Completed.Phase == model.OK && needsLeader(o) {
			for _, node := range in.firstMembers() {
				note(node, o.Completed.T)
			}
		}
	}
	return first
}
