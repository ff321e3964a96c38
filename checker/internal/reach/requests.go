package reach

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
)

const (
	// ownerPatience is how long a system with the trait AnyNodeServes waits for the owner of an instance, before the
	// node that got the request serves it.
	ownerPatience = time.Second
	// standInFor is how long that node then serves the owner's instances at once.
	standInFor = 10 * time.Second
)

// TimeoutTooShort reports whether an operation failed because its timeout is too short for the delays and losses in
// force or for the wait behind a failing link, or is shorter than the load's.
func (g *Groups) TimeoutTooShort(o *model.Operation, took facts.Span) bool {
	timeout := g.Load.TimeoutOf(o.Invoked.Client)
	if timeout < g.Load.Timeout && g.timedOut(o, took, timeout) { // no system promises to answer that soon
		return !g.StandsIn(o, took)
	}
	if o.Completed.Phase == model.Fail && !g.timedOut(o, took, timeout) { // it may have got no connection
		timeout = min(timeout, cmp.Or(g.Load.ConnectTimeout, timeout))
	}
	if history.PollsOneNode(o) {
		timeout = min(timeout, g.Load.ObserveInterval)
	}
	return g.outOfTime(o, took, timeout) || g.cannotConnect(o, took) || g.cannotAwaitOwner(o, took)
}

// cannotAwaitOwner reports whether an ephemeral write timed out while its node could still be waiting for an owner that
// it has just lost.
func (g *Groups) cannotAwaitOwner(o *model.Operation, took facts.Span) bool {
	node, known := g.Numbers[history.NodeOf(o)]
	timeout := g.Load.TimeoutOf(o.Invoked.Client)
	if !known || !g.anyNodeServes || !g.mayBeForwarded(o) || !g.timedOut(o, took, timeout) {
		return false
	}
	hasAdapted := g.Always(took, func(e *Epoch) bool { return e.adaptedNodes.Has(node) })
	return timeout <= ownerPatience+g.ExtraTime(took, facts.ReadTrips) && !hasAdapted && !g.StandsIn(o, took)
}

func (g *Groups) mayBeForwarded(o *model.Operation) bool {
	return o.Invoked.Ephemeral && o.Invoked.Instance != nil && !g.UsesConnection(o.Invoked.Client)
}

// StandsIn reports whether an earlier attempt of a write has shown its node that the instance's owner does not answer.
// That is certain only if the node has lost one peer, and nothing has changed since.
func (g *Groups) StandsIn(o *model.Operation, took facts.Span) bool {
	node, isKnown := g.Numbers[history.NodeOf(o)]
	if !isKnown || !g.anyNodeServes || !g.mayBeForwarded(o) || o.Invoked.Call == model.Update {
		return false
	}
	peers := g.Epochs[g.At(took.From)].CertainPeers[node]
	hasLostOnePeer := func(e *Epoch) bool {
		isCertain := e.CertainPeers[node] == peers && e.PossiblePeers[node] == peers
		return isCertain && e.ServingNodes[g.Homes[o.Invoked.Client]].Has(node) && e.Members.Minus(peers).Size() == 1
	}
	return slices.ContainsFunc(g.unansweredWrites[o.Invoked.Client], func(earlier *model.Operation) bool {
		since := facts.Span{From: earlier.Invoked.T, To: took.To}
		isRepeated := earlier.Invoked.Node == o.Invoked.Node && earlier.Invoked.Service == o.Invoked.Service &&
			earlier.Invoked.Instance.Key() == o.Invoked.Instance.Key()
		gaveUpAt := g.Latest(since.From, ownerPatience) + g.ExtraTime(since, facts.ReadTrips)
		isInTime := gaveUpAt <= took.From && took.To <= g.Soonest(since.From, standInFor)
		return isRepeated && isInTime && g.Always(since, hasLostOnePeer)
	})
}

// findUnansweredWrites collects the writes that a node has got and may have forwarded, but has not answered.
func (g *Groups) findUnansweredWrites(in history.Input) {
	g.unansweredWrites = map[string][]*model.Operation{}
	for _, o := range in.Operations() {
		isUnanswered := o.Completed.Phase == model.Unknown && o.Completed.Status == 0
		if isUnanswered && g.mayBeForwarded(o) && o.Invoked.Call != model.Update { // only the owner serves an update
			g.unansweredWrites[o.Invoked.Client] = append(g.unansweredWrites[o.Invoked.Client], o)
		}
	}
}

// timedOut reports whether an operation got no answer within a timeout.
func (g *Groups) timedOut(o *model.Operation, took facts.Span, timeout time.Duration) bool {
	isUnanswered := o.Completed.Phase != model.OK && o.Completed.Status == 0
	return isUnanswered && 0 < timeout && took.To >= g.Soonest(took.From, timeout)
}

// cannotConnect reports whether an operation timed out while its client had too little time to set up a connection.
func (g *Groups) cannotConnect(o *model.Operation, took facts.Span) bool {
	unanswered := o.Completed.Phase == model.Fail && o.Completed.Status == 0
	return unanswered && g.UsesConnection(o.Invoked.Client) && took.To >= g.Soonest(took.From, g.Load.Timeout) &&
		slices.ContainsFunc(g.failedSetUps[o.Invoked.Client], func(t time.Duration) bool {
			return took.From <= t && t <= took.To
		})
}

func (g *Groups) findFailedSetUps(h model.History) {
	g.failedSetUps = map[string][]time.Duration{}
	for i := range h.Records {
		r := &h.Records[i]
		ofSetUp := r.Call == model.ClientUnserved && r.Service == model.Service{} && r.Status == 0
		if ofSetUp && facts.Within(g.slowSetUps, r.T, r.T) {
			g.failedSetUps[r.Client] = append(g.failedSetUps[r.Client], r.T)
		}
	}
}

// outOfTime reports whether an operation ran into a timeout that is too short for the delays and losses in force.
func (g *Groups) outOfTime(o *model.Operation, took facts.Span, timeout time.Duration) bool {
	trips := facts.WriteTrips
	if o.Invoked.Instance == nil && !o.Invoked.Read.NeedsLeader() {
		trips = facts.ReadTrips
	}
	return g.timedOut(o, took, timeout) && timeout <= g.ExtraTime(took, trips)
}

// ScriptOutOfTime reports whether an operation ran into the timeout of its script, which is too short for the links.
func (g *Groups) ScriptOutOfTime(o *model.Operation) bool {
	took := facts.Span{From: o.Invoked.T, To: o.Completed.T}
	return o.Completed.Phase != model.OK && slices.ContainsFunc(g.Load.Scripted, func(s model.Scripted) bool {
		return s.Name == o.Invoked.Client && g.outOfTime(o, took, s.Timeout(g.Load))
	})
}
