package reach

import (
	"iter"
	"slices"
	"sort"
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
	// previous is the watch before it, and longer the last earlier one that has lasted longer. Both may be nil.
	previous, longer *ExpiryWatch
	// nextEpoch is the index of the first epoch after the period. currentNodes holds, for the epochs from that one on
	// that have been needed, the nodes that can show no older state than Nodes had at its end.
	nextEpoch    int
	currentNodes []NodeSet
	// outdated are the nodes that can have an old copy after those epochs, and replaying those that may replay a log.
	outdated, replaying NodeSet
}

// WatchesOver yields the watches that have ended by a moment and have lasted longer than a limit, the latest first.
func (g *Groups) WatchesOver(limit, by time.Duration) iter.Seq[*ExpiryWatch] {
	return func(yield func(*ExpiryWatch) bool) {
		all := g.expiryWatches
		ended := sort.Search(len(all), func(i int) bool { return all[i].To > by })
		if ended == 0 {
			return
		}
		for w := all[ended-1]; w != nil; {
			switch {
			case w.Length() <= limit:
				w = w.longer
			case yield(w):
				w = w.previous
			default:
				return
			}
		}
	}
}

// Binds reports whether some nodes can show no older state than a watch had, in a period that ends after it.
func (g *Groups) Binds(w *ExpiryWatch, nodes NodeSet, period facts.Span) bool {
	end := g.At(period.To) - w.nextEpoch + 1
	for len(w.currentNodes) < end {
		next := w.nextEpoch + len(w.currentNodes)
		w.advance(&g.Epochs[next], g.rolledBack[next])
	}
	lacksNode := func(current NodeSet) bool { return !current.Contains(nodes) }
	return !slices.ContainsFunc(w.currentNodes[max(g.At(period.From)-w.nextEpoch, 0):end], lacksNode)
}

// findExpiryWatches returns the watches in order.
func (g *Groups) findExpiryWatches() (watches []*ExpiryWatch) {
	watching := func(e *Epoch) NodeSet { return e.Majority.Intersection(e.StableNodes) }
	var last *ExpiryWatch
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
			last = &ExpiryWatch{
				Span: facts.Span{From: since, To: e.From}, Nodes: nodes, longer: last, previous: last, nextEpoch: next,
				outdated: everMembers.Minus(nodes),
			}
			for last.longer != nil && last.longer.Length() <= last.Length() {
				last.longer = last.longer.longer
			}
			watches = append(watches, last)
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

// advance adds the current nodes of the next epoch. A node that starts without sources may replay its log until it has
// adapted, which affects no other node.
func (w *ExpiryWatch) advance(e *Epoch, rolledBack NodeSet) {
	w.outdated = w.outdated.Union(rolledBack)
	for before := (NodeSet{}); before != w.outdated; {
		before = w.outdated
		for node := range before.All() {
			w.outdated = w.outdated.Union(e.PossiblePeers[node])
		}
	}
	for node := range e.StartedNodes.All() {
		w.replaying.Set(node, e.Sources[node].Empty())
	}
	w.replaying = w.replaying.Minus(e.adaptedNodes)
	w.currentNodes = append(w.currentNodes, e.RunningNodes.Minus(w.outdated).Minus(w.replaying))
}
