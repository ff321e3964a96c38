package reach

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model/run"
)

// findSources sets the sources of each started node. It has some if it reaches the same peers without impairment from
// its start to its first answer. Peers that are starting too have nothing to give. Under UnseenChange they count
// once they have loaded.
func (g *Groups) findSources(c *cluster, in history.Input) {
	var events []run.NodeEvent
	if in.Tolerates(verdict.UnseenChange) {
		events = in.Events
	}
	readyAt := make([]time.Duration, len(g.Nodes))   // when each node first answered after its last start
	canGiveAt := make([]time.Duration, len(g.Nodes)) // like readyAt, or when it has loaded if that is earlier
	for i := range g.Epochs {
		e := &g.Epochs[i]
		for node := range e.StartedNodes.All() {
			readyAt[node] = c.answersAround(g.Nodes[node], e.From).To
			canGiveAt[node] = min(readyAt[node], loadedAfter(events, g.Nodes[node], e.From))
		}
		for node := range e.StartedNodes.All() {
			same := func(later *Epoch) bool {
				noRestart := later == e || later.StartedNodes.Intersection(e.PossiblePeers[node]).Empty()
				return later.CertainPeers[node] == e.PossiblePeers[node] &&
					later.PossiblePeers[node] == e.PossiblePeers[node] && noRestart
			}
			if e.returnedNodes.Has(node) || readyAt[node] == facts.Never ||
				!g.Always(facts.Span{From: e.From, To: readyAt[node]}, same) {
				continue
			}
			for peer := range e.PossiblePeers[node].All() {
				e.Sources[node].Set(peer, canGiveAt[peer] < e.From)
				if canGiveAt[peer] < e.From && e.From <= readyAt[peer] &&
					!slices.Contains(g.AppliedTolerances, verdict.UnseenChange) {
					g.AppliedTolerances = append(g.AppliedTolerances, verdict.UnseenChange)
				}
			}
		}
	}
}

// loadedAfter returns when a node next reported that it had loaded a peer's instances, or never.
func loadedAfter(events []run.NodeEvent, node string, moment time.Duration) time.Duration {
	for _, e := range events {
		if e.T >= moment && e.Machine == node && e.Name == run.EventDistroLoaded {
			return e.T
		}
	}
	return facts.Never
}

// findHorizons sets the horizons of all epochs. A node keeps the one that it had when it left the majority. A started
// node gets the one of the majority that it joins.
func (g *Groups) findHorizons() {
	for i := 1; i < len(g.Epochs); i++ {
		before := &g.Epochs[i-1]
		e := &g.Epochs[i]
		for node := range g.Nodes {
			joins := !e.Sources[node].Empty() && e.Sources[node] == before.Majority
			wasCurrent := before.Majority.Has(node) && !e.ResetNodes.Has(node)
			switch {
			case joins || wasCurrent:
				e.horizons[node] = max(g.ReplicatedBefore(e.From), 0)
			case !e.ResetNodes.Has(node):
				e.horizons[node] = before.horizons[node]
			}
		}
	}
}

// HasRestarted reports whether a node has started during a period.
func (g *Groups) HasRestarted(node int, period facts.Span) bool {
	return !g.Always(period, func(e *Epoch) bool { return e.From <= period.From || !e.StartedNodes.Has(node) })
}
