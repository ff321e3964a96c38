package tolerance

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model"
	"muster/model/run"
)

// nodeStarts says when the nodes have shown that their start is complete.
type nodeStarts struct {
	*reach.Groups
	// firstServedAt holds when each run of a node first served a request.
	firstServedAt map[nodeRun]time.Duration
}

// nodeRun identifies a run of a node by the epoch of its start.
type nodeRun struct{ node, epoch int }

func startsOf(in history.Input) nodeStarts {
	s := nodeStarts{reach.Of(in), map[nodeRun]time.Duration{}}
	for _, o := range in.Operations() {
		if node, known := s.Numbers[history.NodeOf(o)]; known && o.Completed.Phase == model.OK {
			of := s.runOf(node, o.Invoked.T)
			if first, found := s.firstServedAt[of]; !found || o.Completed.T < first {
				s.firstServedAt[of] = o.Completed.T
			}
		}
	}
	return s
}

func (s nodeStarts) runOf(node int, at time.Duration) nodeRun {
	i := s.At(at)
	for i > 0 && !s.Epochs[i].StartedNodes.Has(node) {
		i--
	}
	return nodeRun{node, i}
}

// earliestServedAt returns when any run of a node first served a request, or never.
func (s nodeStarts) earliestServedAt(node int) time.Duration {
	first := facts.Never
	for of, at := range s.firstServedAt {
		if of.node == node {
			first = min(first, at)
		}
	}
	return first
}

// involvedNodes returns the nodes that a request may need.
func (s nodeStarts) involvedNodes(o *model.Operation) (nodes reach.NodeSet) {
	node, known := s.Numbers[history.NodeOf(o)]
	if !known {
		return nodes
	}
	nodes = reach.SetOf(node)
	if o.Invoked.Instance != nil { // a write may be forwarded
		nodes = nodes.Union(s.Epochs[s.At(o.Invoked.T)].ForwardedFrom(nodes))
	}
	return nodes
}

// unservedNodes returns the nodes that a request may need, and that have served none since their start.
func (s nodeStarts) unservedNodes(o *model.Operation) (waiting reach.NodeSet) {
	for node := range s.involvedNodes(o).All() {
		first, found := s.firstServedAt[s.runOf(node, o.Invoked.T)]
		waiting.Set(node, !found || o.Invoked.T < first)
	}
	return waiting
}

// coldStart returns the rule of ColdStart.
//
//	n3 is cut off   |==========|<- Converge ->|
//	n3 restarts        ^
//	requests at n3       x  x  x  x  x  x  x  x    excused
func coldStart(in history.Input) []rule[*model.Operation] {
	s := startsOf(in)
	// isCold reports whether a node has lacked a peer since its start, and never had one for Converge on end.
	isCold := func(node int, at time.Duration) (lacked bool) {
		until := at // the end of the period with a peer that includes the epoch
		others := func(nodes reach.NodeSet) bool { return !nodes.Minus(reach.SetOf(node)).Empty() }
		for _, e := range slices.Backward(s.Epochs[s.runOf(node, at).epoch : s.At(at)+1]) {
			if others(e.Members) && !others(e.CertainPeers[node]) {
				lacked = true
				until = e.From
			} else if until-e.From >= s.Bounds.Converge {
				return false
			}
		}
		return lacked
	}
	when := "it needs a node that has lacked a peer since its start, and has not yet had time to load a peer's data"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		for node := range s.involvedNodes(o).All() {
			if isCold(node, o.Invoked.T) {
				return true
			}
		}
		return false
	}}}
}

// startsOnFaultyDisks returns the rule of StartNeedsDisk, or none if no disk is ever faulty.
//
//	n3's disk is full  |==========|<- Converge ->|
//	n3 starts             ^
//	requests at n3          x  x  x  x  x  x  x    excused, until one succeeds
func startsOnFaultyDisks(in history.Input) []rule[*model.Operation] {
	if !slices.ContainsFunc(reach.Of(in).Epochs, func(e reach.Epoch) bool { return !e.FaultyDisks.Empty() }) {
		return nil
	}
	s := startsOf(in)
	when := "its node has served no request since its start, and its disk is faulty or was lately"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		node, known := s.Numbers[history.NodeOf(o)]
		return known && s.Epochs[s.At(o.Invoked.T)].FaultyDisks.Has(node) && s.unservedNodes(o).Has(node)
	}}}
}

// emptyNode returns the rule of EmptyNode, or none if no empty node lacks a member.
//
//	n2 is down                 |================
//	n3 has never known a leader  ===============
//	persistent writes              x  x  x  x     excused: n1 has no majority without n3
func emptyNode(in history.Input) []rule[*model.Operation] {
	g := reach.Of(in)
	joinedAt := firstLeaders(in)
	led := dependsOnLeader(in)
	// waits reports whether a node, or the majority that it needs, is empty and does not hear from all members.
	waits := func(node int, at time.Duration) bool {
		e := &g.Epochs[g.At(at)]
		var waiting reach.NodeSet
		for peer := range e.PossiblePeers[node].All() {
			first, ever := joinedAt[g.Nodes[peer]]
			empty := !ever || first > at
			waiting.Set(peer, empty && slices.Contains(g.Times.Nodes, g.Nodes[peer]) &&
				!e.SettledPeers[peer].Contains(e.Members))
		}
		lacksMajority := !waiting.Empty() && !e.IsMajority(e.PossiblePeers[node].Minus(waiting))
		return waiting.Has(node) || lacksMajority
	}
	if !slices.ContainsFunc(g.Epochs, func(e reach.Epoch) bool {
		return slices.ContainsFunc(slices.Collect(e.RunningNodes.All()), func(node int) bool {
			return waits(node, e.From)
		})
	}) {
		return nil
	}
	when := "it needs a node that has never known a leader, and does not hear from all members"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		node, known := g.Numbers[history.NodeOf(o)]
		return known && led(o) && waits(node, o.Invoked.T)
	}}}
}

// disturbedStart returns the rule of EmptyNode for a cluster's first start, or none if all members then reach each
// other. Otherwise a node that waits for its first leader has as long as after any other start.
//
//	the run begins  |<- Start ->|<- Converge ->|
//	n2 crashes        ^
//	requests at n1    x  x  x  x  x  o             excused, if the first success is in time
func disturbedStart(in history.Input) []rule[*model.Operation] {
	g := reach.Of(in)
	if g.Always(facts.Span{To: g.Bounds.Start + g.Bounds.Sync}, func(e *reach.Epoch) bool {
		return e.Quorum == e.Members
	}) {
		return nil
	}
	s := startsOf(in)
	when := "its node has yet to serve, after a fault during the cluster's first start"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		node, known := g.Numbers[history.NodeOf(o)]
		at := s.earliestServedAt(node)
		return known && o.Invoked.T < at && at <= g.Latest(g.Bounds.Start, g.Bounds.Converge)
	}}}
}

// firstLeaders returns when each node first knew a leader, by its events. Without such events, the first answer that
// needed a leader counts for all nodes.
func firstLeaders(in history.Input) map[string]time.Duration {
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
	for _, o := range in.Operations() {
		if o.Completed.Phase == model.OK && history.NeedsLeader(o) {
			for _, node := range in.FirstMembers() {
				note(node, o.Completed.T)
			}
		}
	}
	return first
}
