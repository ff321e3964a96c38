package reach

import (
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model/run"
)

// A takeover is the replacement of a leader whose disk is faulty. It changes no group, but a successor cannot know the
// heartbeats that only the leader has seen.

// findTakeovers returns the takeovers in order. Each lasts from the start of the disk's fault to the election.
func (g *Groups) findTakeovers(leaderships []run.NodeEvent) (takeovers []facts.Span) {
	var leader NodeSet
	for _, event := range leaderships {
		node, known := g.Numbers[event.Machine]
		if !known || !history.Leads(event) {
			continue
		}
		replaced := leader.Minus(SetOf(node))
		faulty := func(e *Epoch) bool { return !replaced.Intersection(e.FaultyDisks).Empty() }
		if faulty(&g.Epochs[g.At(event.T)]) {
			takeovers = append(takeovers, facts.Span{From: g.Since(event.T, faulty), To: event.T})
		}
		leader = SetOf(node)
	}
	return takeovers
}

// LastRestart returns when an instance's timer last began, as of a moment. It first began at start, and the instance
// must be gone after limit. A takeover restarts it, unless the instance had to be gone before the disk's fault:
//
//	last heartbeat    |<--- limit --->|
//	leader's disk           |== faulty =======| another node is elected
//	the timer                                 |<--- limit --->|
func (g *Groups) LastRestart(start, limit, moment time.Duration) time.Duration {
	for _, takeover := range g.takeovers {
		happened := takeover.To <= moment
		mayBeListed := takeover.From <= g.Latest(start, limit)
		if happened && mayBeListed {
			start = max(start, takeover.To)
		}
	}
	return start
}
