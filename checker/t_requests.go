package checker

import (
	"slices"

	"muster/internal/base/facts"
	"muster/model"
)

// brokeInSilence returns the rule of ClientTimeout for the first requests after a silence, or none if no client is ever
// silent. A silent client cannot notice that its connection has broken.
func brokeInSilence(in runInput) []rule[*model.Operation] {
	g := groupsOf(in)
	silences := facts.Silences(in.History, g.times.end)
	if len(silences) == 0 {
		return nil
	}
	when := "it got no answer over a connection that broke while its client was silent"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		node, known := g.numbers[nodeOf(o)]
		client := o.Invoked.Client
		lately := span{From: g.earliest(o.Invoked.T, g.bounds.Converge), To: o.Invoked.T}.Among(silences[client])
		if !known || !g.usesConnection(client) || o.Completed.Status != 0 || len(lately) == 0 {
			return false
		}
		silence := lately[len(lately)-1]
		answered, _ := lastAnswer(in, o, func(*model.Operation) bool { return true })
		if answered == nil || nodeOf(answered) != nodeOf(o) || answered.Invoked.T >= silence.To {
			return false
		}
		return !g.always(span{From: answered.Invoked.T, To: silence.To}, func(e *epoch) bool {
			home := g.homes[client]
			unbroken := e.from <= answered.Invoked.T || !e.dropped[home].has(node)
			return e.connected[home].has(node) && unbroken
		})
	}}}
}

// waitsForLogin returns the rule of ClientTimeout for logins, or none if the cluster has no accounts. A client logs in
// at one node after another. Over gRPC that counts towards a request's timeout, so each silent node costs one request.
func waitsForLogin(in runInput) []rule[*model.Operation] {
	g := groupsOf(in)
	if !g.logsIn {
		return nil
	}
	when := "it timed out while its client was logging in over a slow link, or at a node that it does not reach"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		took := span{From: o.Invoked.T, To: o.Completed.T}
		if !g.usesConnection(o.Invoked.Client) || o.Completed.Phase != model.Fail || o.Completed.Status != 0 ||
			took.To < g.soonest(took.From, g.load.Timeout) {
			return false
		}
		if g.load.Timeout <= g.needs(took, 2*facts.ReadTrips) { // a login takes as long as a read
			return true
		}
		// A heartbeat needs no token.
		_, failed := lastAnswer(in, o, func(o *model.Operation) bool { return o.Invoked.Call != model.Heartbeat })
		return !g.always(took, func(e *epoch) bool {
			return e.members.minus(e.reached[g.homes[o.Invoked.Client]]).size() <= failed
		})
	}}}
}

// scriptedPolls returns the rule of PinnedClient for scripts with a shorter timeout than the load's, or none if there
// are no such scripts.
func scriptedPolls(in runInput) []rule[*model.Operation] {
	g := groupsOf(in)
	hasty := func(s model.Scripted) bool { return s.Timeout(g.load) < g.load.Timeout }
	if !slices.ContainsFunc(g.load.Scripted, hasty) {
		return nil
	}
	when := "a script that only observes timed out while a link was slow"
	return []rule[*model.Operation]{{when, g.scriptOutOfTime}}
}

// lastAnswer returns the last successful operation that the client of another sent before it, or nil. It also counts
// the failed ones in between. It looks only at the chosen operations.
func lastAnswer(
	in runInput, o *model.Operation, chosen func(*model.Operation) bool,
) (last *model.Operation, failed int) {
	for _, earlier := range in.operations() {
		switch {
		case earlier.Invoked.Client != o.Invoked.Client || earlier.Invoked.T >= o.Invoked.T || !chosen(earlier):
		case earlier.Completed.Phase == model.OK:
			last, failed = earlier, 0
		default:
			failed++
		}
	}
	return last, failed
}
