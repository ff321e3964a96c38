package checker

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/model"
)

// lag is a reason for which no node pushes to a subscriber:
//
//	nodes        a a b b b b b b b b b
//	no pushes      |===========|
//	subscriber   a a a a a a a a b b b
type lag struct {
	// when completes the sentence "A wrong list is excused if".
	when string
	// occurs reports whether a run can need the rule.
	occurs func(*groups) bool
	// periods returns when a subscriber may be behind. until is when it still held the list in question, or never if it
	// has just received that.
	periods func(g *groups, of place, until time.Duration) []span
}

// The lags of FormerMember, PinnedClient, ClientTimeout and TokenClock.
var (
	departed = lag{
		"its subscriber may have polled only a node that has left the cluster", anyNodeLeaves, (*groups).departures,
	}
	pinned   = lag{"its subscriber asks only one node, which does not serve it", anyScriptIsStuck, (*groups).stuck}
	timedOut = lag{
		"its subscriber had backed off, or timed out on a slow link or at a node that is down", anySubscriberWaits,
		(*groups).afterTimeouts,
	}
	refusedToken = lag{
		"its subscriber has lately been refused while a node's clock was wrong", anySubscriberIsRefused,
		(*groups).afterRefusals,
	}
)

func anyNodeLeaves(g *groups) bool {
	return len(g.periods(func(e *epoch) bool { return e.members.size() < len(g.nodes) })) > 0
}

func anyScriptIsStuck(g *groups) bool {
	return slices.ContainsFunc(g.load.Scripted, func(s model.Scripted) bool {
		return len(g.stuck(place{node: s.Name}, never)) > 0
	})
}

func anySubscriberWaits(g *groups) bool {
	for of, p := range g.pollers {
		if g.timesOut(p) || len(g.backoffs(of)) > 0 {
			return true
		}
	}
	return len(g.pollers) > 0 && len(g.periods(func(e *epoch) bool { return g.unpushed(e) > 0 })) > 0
}

func anySubscriberIsRefused(g *groups) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(g.pollers)), func(p poller) bool {
		return len(p.refused) > 0
	})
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
func (l lag) ofLists(in runInput) []rule[view] {
	g := groupsOf(in)
	if !l.occurs(g) {
		return nil
	}
	return []rule[view]{{l.when, func(v view) bool {
		until := never // a list that it has just received is not late
		if v.Sampled {
			until = v.Answered
		}
		return v.Pushed() && facts.Within(l.periods(g, place{v.Service, v.Client}, until), v.Asked, v.Answered)
	}}}
}

// ofDisagreements returns the rule for a subscriber that disagrees with another viewer.
func (l lag) ofDisagreements(in runInput) []rule[disagreement] {
	g := groupsOf(in)
	if !l.occurs(g) {
		return nil
	}
	return []rule[disagreement]{{l.when, func(d disagreement) bool {
		var behind []span
		for _, viewer := range d.nodes {
			behind = append(behind, l.periods(g, place{d.id.Service, viewer}, d.span.To)...)
		}
		return d.briefWithout(joined(behind))
	}}}
}
