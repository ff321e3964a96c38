package reach

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model/run"
)

// A fault restarts the timers of silent instances, but does not undo an expiry that was due before it:
//
//	last heartbeat  |<- RemovedAfter + ExpirySlack ->|
//	a stable majority  ===================================|    a fault    |===========
//	its nodes                                         must not list the instance again
//
// Only an old copy can bring the instance back. A node may have one if it was not in that majority, if it starts from
// an old disk, or once it has reached such a node.

// ExpiryWatch is a period in which the same stable majority has watched for silent clients, and that a fault has ended.
type ExpiryWatch struct {
	facts.Span
	Nodes NodeSet
	// nextEpoch is the index of the first epoch after the period. currentNodes holds, for each epoch from that one on,
	// the nodes that can show no older state than Nodes had at its end.
	nextEpoch    int
	currentNodes []NodeSet
}

// Binds reports whether the nodes behind a view that ends after a watch can show no older state than the watch had.
func (g *Groups) Binds(w *ExpiryWatch, v facts.View) bool {
	origins := g.Origins(v)
	if v.Answered < w.To || origins.Empty() {
		return false
	}
	first := max(g.At(v.Asked)-w.nextEpoch, 0)
	lacksOrigin := func(current NodeSet) bool { return !current.Contains(origins) }
	return !slices.ContainsFunc(w.currentNodes[first:g.At(v.Answered)-w.nextEpoch+1], lacksOrigin)
}

// findExpiryWatches returns the watches in order. It needs the sources of the started nodes.
func (g *Groups) findExpiryWatches(in history.Input) (watches []ExpiryWatch) {
	watching := func(e *Epoch) NodeSet { return e.Majority.Intersection(e.StableNodes) }
	rolledBack := g.findRollbacks(in)
	var everMembers NodeSet
	var since time.Duration
	for next := 1; next < len(g.Epochs); next++ {
		before := &g.Epochs[next-1]
		e := &g.Epochs[next]
		everMembers = everMembers.Union(before.Members)
		nodes := watching(before)
		if nodes == watching(e) {
			continue
		}
		if !nodes.Empty() {
			watches = append(watches, ExpiryWatch{
				Span: facts.Span{From: since, To: e.From}, Nodes: nodes, nextEpoch: next,
				currentNodes: currentNodes(g.Epochs[next:], everMembers.Minus(nodes), rolledBack[next:]),
			})
		}
		since = e.From
	}
	return watches
}

// findRollbacks returns, for each epoch, the nodes that start from a disk that may have lost what they had synced.
func (g *Groups) findRollbacks(in history.Input) []NodeSet {
	rolledBack := make([]NodeSet, len(g.Epochs))
	for _, s := range in.Plan.Injections {
		losesData := s.Kind.MayCauseExit() || s.Kind.Has(run.IgnoresSyncs)
		if s.Skipped != "" || !losesData {
			continue
		}
		for _, machine := range s.Machines {
			node, known := g.Numbers[machine]
			for i := g.At(s.At); known && i < len(g.Epochs); i++ {
				if !g.Epochs[i].StartedNodes.Has(node) {
					continue
				}
				rolledBack[i].Set(node, true)
				isOver := s.Kind.Stops() || s.Until != 0 && s.Until <= g.Epochs[i].From
				if isOver {
					break
				}
			}
		}
	}
	return rolledBack
}

// currentNodes returns, for each of some epochs, the nodes that cannot have an old copy. At first, only the outdated
// nodes can. A node that starts without sources may replay its log until it has adapted, which affects no other node.
func currentNodes(epochs []Epoch, outdated NodeSet, rolledBack []NodeSet) []NodeSet {
	current := make([]NodeSet, len(epochs))
	var replaying NodeSet
	for i := range epochs {
		e := &epochs[i]
		outdated = outdated.Union(rolledBack[i])
		for before := (NodeSet{}); before != outdated; {
			before = outdated
			for node := range before.All() {
				outdated = outdated.Union(e.PossiblePeers[node])
			}
		}
		for node := range e.StartedNodes.All() {
			replaying.Set(node, e.Sources[node].Empty())
		}
		replaying = replaying.Minus(e.adaptedNodes)
		current[i] = e.RunningNodes.Minus(outdated).Minus(replaying)
	}
	return current
}
