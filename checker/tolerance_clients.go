package checker

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/model"
)

// lag is the rule of a tolerance under which no node pushes to a subscriber.
type lag struct {
	tolerance Tolerance
	// when completes the sentence "A wrong list is excused if".
	when string
	// periods returns when a subscriber may be behind. until is when it still held the list in question, or never if it
	// has just received that.
	periods func(of place, until time.Duration) []span
}

// lags returns the rules for subscribers that a run can need.
func (g *groups) lags() (rules []lag) {
	ever := func(holds func(*epoch) bool) bool { return len(g.periods(holds)) > 0 }
	if ever(func(e *epoch) bool { return e.members.size() < len(g.nodes) }) {
		rules = append(rules,
			lag{FormerMember, "its subscriber may have polled only a node that has left the cluster", g.departures})
	}
	if slices.ContainsFunc(g.load.Scripted, func(s model.Scripted) bool {
		return len(g.stuck(place{node: s.Name}, never)) > 0
	}) {
		rules = append(rules, lag{PinnedClient, "its subscriber asks only one node, which does not serve it", g.stuck})
	}
	late := func(of place) bool { return g.timesOut(g.pollers[of]) || len(g.backoffs(of)) > 0 }
	if slices.ContainsFunc(slices.Collect(maps.Keys(g.pollers)), late) ||
		len(g.pollers) > 0 && ever(func(e *epoch) bool { return g.unpushed(e) > 0 }) {
		rules = append(rules, lag{ClientTimeout,
			"its subscriber had backed off, or timed out on a slow link or at a node that is down", g.afterTimeouts})
	}
	if slices.ContainsFunc(slices.Collect(maps.Values(g.pollers)), func(p poller) bool { return len(p.refused) > 0 }) {
		rules = append(rules,
			lag{TokenClock, "its subscriber has lately been refused while a node's clock was wrong", g.afterRefusals})
	}
	return rules
}

// departures returns the periods of FormerMember: while a node that has left the cluster runs, and until the subscriber
// has had time to notice its end.
func (g *groups) departures(of place, _ time.Duration) []span {
	if !g.pollers[of].polls {
		return nil
	}
	all := g.periods(func(e *epoch) bool { return e.members.union(e.gone).size() < len(g.nodes) })
	for _, stall := range g.times.stalls { // a node that is removed during a pause runs again before it stops
		if !g.epochs[g.at(stall.To)].members.contains(g.epochs[g.at(stall.From)].members) {
			all = append(all, span{From: stall.To, To: g.latest(stall.To, g.bounds.Converge)})
		}
	}
	return joined(all)
}

// stuck returns the periods of PinnedClient.
func (g *groups) stuck(of place, _ time.Duration) []span {
	for _, s := range g.load.Scripted {
		node, known := g.numbers[fmt.Sprint("n", s.Node)]
		asksOneNode := s.Pinned || s.Protocol != model.GRPC
		if known && s.Name == of.node && asksOneNode {
			home := g.homes[s.Name]
			return g.periods(func(e *epoch) bool { return !e.running.has(node) || !e.served[home].has(node) })
		}
	}
	return nil
}

// unpushed returns for how long a subscriber gets no pushes if its poll first waits for each member that is down. It is
// 0 or less if the pushes go on.
//
//	poll |<- pushLease ->|<- unpushed ->|
//	     |<- pollInterval ->| timeout   | answer
func (g *groups) unpushed(e *epoch) time.Duration {
	return pollInterval + time.Duration(e.members.minus(e.running).size())*g.load.Timeout - g.pushLease
}

// backoffs returns the periods of catchingUp that a poll has ended. The new list may differ from a node's as the old
// one did, because that node has yet to learn of a change. Converged would take both for one long difference.
func (g *groups) backoffs(of place) (all []span) {
	if p := g.pollers[of]; p.polls {
		for _, period := range g.catchingUp(of.node, of.service) {
			if next, _ := slices.BinarySearch(p.lists, period.To); next < len(p.lists) && p.lists[next] <= period.To+1 {
				all = append(all, period)
			}
		}
	}
	return all
}

// timesOut reports whether a subscriber has given up on a slow link, or while a node was paused.
func (g *groups) timesOut(p poller) bool {
	return len(p.timedOut) > 0 || slices.ContainsFunc(g.times.stalls, func(stall span) bool {
		return len(stall.Among(joined(slices.Clone(p.unanswered)))) > 0
	})
}

// afterTimeouts returns the periods of ClientTimeout.
func (g *groups) afterTimeouts(of place, until time.Duration) (all []span) {
	p := g.pollers[of]
	if !p.polls {
		for _, period := range g.pollers[place{node: of.node}].timedOut {
			period.To += g.bounds.Converge
			if next, _ := slices.BinarySearch(p.lists, period.From); next < len(p.lists) {
				period.To = min(period.To, p.lists[next]-1)
			}
			all = append(all, period)
		}
		return joined(all)
	}
	all = g.backoffs(of)
	if g.timesOut(p) {
		p.unanswered = slices.Concat(p.unanswered, p.timedOut)
		failing := joined(slices.Concat(g.outages(of.node), p.unanswered))
		all = append(all, g.forgotten(p, failing, joined(slices.Clone(g.times.stalls)))...)
	}
	if _, scripted := g.scripts[of.node]; !scripted && until < never {
		learns := g.times.end
		if next, _ := slices.BinarySearch(p.lists, until); next < len(p.lists) {
			learns = p.lists[next]
		}
		if gap := g.unpushed(&g.epochs[g.at(learns)]); gap > 0 {
			all = append(all, span{From: learns - gap, To: learns})
		}
	}
	return joined(all)
}

// ofLists returns the rule for the lists that a subscriber receives or holds.
func (l lag) ofLists(g *groups) excuse[view] {
	return excuse[view]{l.tolerance, l.when, func(v view) bool {
		until := never // a list that it has just received is not late
		if v.Sampled {
			until = v.Answered
		}
		return v.Pushed() && facts.Within(l.periods(place{v.Service, v.Client}, until), v.Asked, v.Answered)
	}}
}

// lateSubscribers returns the rules for the differences of subscribers. A rule excuses a difference if no part outside
// its periods is too long.
func (m *registryModel) lateSubscribers(tooLong func(span) bool) (rules []excuse[difference]) {
	for _, l := range m.lags() {
		rules = append(rules, excuse[difference]{l.tolerance, l.when, func(d difference) bool {
			var behind []span
			for _, viewer := range d.nodes {
				behind = append(behind, l.periods(place{d.id.Service, viewer}, d.span.To)...)
			}
			return len(behind) > 0 && !slices.ContainsFunc(d.span.Without(joined(behind)), tooLong)
		}})
	}
	if len(m.pollers) > 0 && m.deletesServices() {
		rules = append(rules, excuse[difference]{ForcedDelete, unpolledDeletion, func(d difference) bool {
			absent := slices.Index(d.shows[:], "")
			if absent < 0 {
				return false
			}
			var behind []span
			for _, period := range m.afterDeletions(place{d.id.Service, d.nodes[1-absent]}) {
				behind = append(behind, period)
			}
			return len(behind) > 0 && !slices.ContainsFunc(d.span.Without(joined(behind)), tooLong)
		}})
	}
	return rules
}

// brokeInSilence returns the rule of ClientTimeout for the first requests after a silence, or none if no client is ever
// silent. A silent client cannot notice that its connection has broken.
func brokeInSilence(in Input) []excuse[*model.Operation] {
	g := groupsOf(in)
	silences := facts.Silences(in.History, g.times.end)
	if len(silences) == 0 {
		return nil
	}
	when := "it got no answer over a connection that broke while its client was silent"
	return []excuse[*model.Operation]{{ClientTimeout, when, func(o *model.Operation) bool {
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
func waitsForLogin(in Input) []excuse[*model.Operation] {
	g := groupsOf(in)
	if !g.logsIn {
		return nil
	}
	when := "it timed out while its client was logging in over a slow link, or at a node that it does not reach"
	return []excuse[*model.Operation]{{ClientTimeout, when, func(o *model.Operation) bool {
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
func scriptedPolls(in Input) []excuse[*model.Operation] {
	g := groupsOf(in)
	hasty := func(s model.Scripted) bool { return s.Timeout(g.load) < g.load.Timeout }
	if !slices.ContainsFunc(g.load.Scripted, hasty) {
		return nil
	}
	when := "a script that only observes timed out while a link was slow"
	return []excuse[*model.Operation]{{PinnedClient, when, g.scriptOutOfTime}}
}

// scriptOutOfTime reports whether an operation ran into the timeout of its script, which is too short for the links.
func (g *groups) scriptOutOfTime(o *model.Operation) bool {
	took := span{From: o.Invoked.T, To: o.Completed.T}
	return o.Completed.Phase != model.OK && slices.ContainsFunc(g.load.Scripted, func(s model.Scripted) bool {
		return s.Name == o.Invoked.Client && g.outOfTime(o, took, s.Timeout(g.load))
	})
}

// lastAnswer returns the last successful operation that the client of another sent before it, or nil. It also counts
// the failed ones in between. It looks only at the chosen operations.
func lastAnswer(in Input, o *model.Operation, chosen func(*model.Operation) bool) (last *model.Operation, failed int) {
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
