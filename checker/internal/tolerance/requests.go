package tolerance

import (
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model"
)

// brokeInSilence returns the rule of ClientTimeout for the first requests after a silence, or none if no client is ever
// silent. A silent client cannot notice that its connection has broken.
//
//	the client is silent  |==========|<- Converge ->|
//	its node restarts          ^
//	its requests                       x   x   x      excused
func brokeInSilence(in history.Input) []rule[*model.Operation] {
	g := reach.Of(in)
	silences := facts.Silences(in.History, g.Times.End)
	if len(silences) == 0 {
		return nil
	}
	when := "it got no answer over a connection that broke while its client was silent"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		node, known := g.Numbers[history.NodeOf(o)]
		client := o.Invoked.Client
		lately := facts.Span{From: g.Earliest(o.Invoked.T, g.Bounds.Converge), To: o.Invoked.T}.Among(silences[client])
		if !known || !g.UsesConnection(client) || o.Completed.Status != 0 || len(lately) == 0 {
			return false
		}
		silence := lately[len(lately)-1]
		answered, _ := lastAnswer(in, o, func(*model.Operation) bool { return true })
		if answered == nil || history.NodeOf(answered) != history.NodeOf(o) || answered.Invoked.T >= silence.To {
			return false
		}
		return !g.Always(facts.Span{From: answered.Invoked.T, To: silence.To}, func(e *reach.Epoch) bool {
			home := g.Homes[client]
			unbroken := e.From <= answered.Invoked.T || !e.DroppedNodes[home].Has(node)
			return e.ConnectedNodes[home].Has(node) && unbroken
		})
	}}}
}

// waitsForLogin returns the rule of ClientTimeout for logins, or none if the cluster has no accounts. A client logs in
// at one node after another. Over gRPC that counts towards a request's timeout, so each silent node costs one request.
//
//	n3 is down      |==========================
//	requests at n1     [timeout]   [timeout]
//	                    excused     violated
func waitsForLogin(in history.Input) []rule[*model.Operation] {
	g := reach.Of(in)
	if !g.HasAccounts {
		return nil
	}
	when := "it timed out while its client was logging in over a slow link, or at a node that it does not reach"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		took := facts.Span{From: o.Invoked.T, To: o.Completed.T}
		if !g.UsesConnection(o.Invoked.Client) || o.Completed.Phase != model.Fail || o.Completed.Status != 0 ||
			took.To < g.Soonest(took.From, g.Load.Timeout) {
			return false
		}
		if g.Load.Timeout <= g.ExtraTime(took, 2*facts.ReadTrips) { // a login takes as long as a read
			return true
		}
		// A heartbeat needs no token.
		_, failed := lastAnswer(in, o, func(o *model.Operation) bool { return o.Invoked.Call != model.Heartbeat })
		return !g.Always(took, func(e *reach.Epoch) bool {
			return e.Members.Minus(e.ReachedNodes[g.Homes[o.Invoked.Client]]).Size() <= failed
		})
	}}}
}

// scriptedPolls returns the rule of PinnedClient for scripts with a shorter timeout than the load's, or none if there
// are no such scripts.
func scriptedPolls(in history.Input) []rule[*model.Operation] {
	g := reach.Of(in)
	hasty := func(s model.Scripted) bool { return s.Timeout(g.Load) < g.Load.Timeout }
	if !slices.ContainsFunc(g.Load.Scripted, hasty) {
		return nil
	}
	when := "a script that only observes timed out while a link was slow"
	return []rule[*model.Operation]{{when, g.ScriptOutOfTime}}
}

// lastAnswer returns the last successful operation that the client of another sent before it, or nil. It also counts
// the failed ones in between. It looks only at the chosen operations.
func lastAnswer(
	in history.Input, o *model.Operation, chosen func(*model.Operation) bool,
) (last *model.Operation, failed int) {
	for _, earlier := range in.Operations() {
		switch {
		case earlier.Invoked.Client != o.Invoked.Client || earlier.Invoked.T >= o.Invoked.T || !chosen(earlier):
		case earlier.Completed.Phase == model.OK:
			last = earlier
			failed = 0
		default:
			failed++
		}
	}
	return last, failed
}
