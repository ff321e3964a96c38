package tolerance

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model"
)

// Push is a subscriber's wrong list. IsOnlyLate is set if a delay explains it, and the subscriber is not stuck.
type Push struct{ IsOnlyLate bool }

// latePush returns the rule of LatePush, or none if the system or the scenario limits the delay of a subscriber.
func latePush(in history.Input) []rule[Push] {
	if !in.Traits().UntimedPushes || in.Bounds.Push > 0 {
		return nil
	}
	return []rule[Push]{{"its subscriber is only late", func(p Push) bool { return p.IsOnlyLate }}}
}

// lag is a reason for which no node pushes to a subscriber:
//
//	nodes        a a b b b b b b b b b
//	no pushes      |===========|
//	subscriber   a a a a a a a a b b b
type lag struct {
	// when completes the sentence "A flawed list is excused if".
	when string
	// occurs reports whether a run can need the rule.
	occurs func(*reach.Groups) bool
	// periods returns when a subscriber may be behind. until is when it still held the list in question, or never if it
	// has just received that.
	periods func(g *reach.Groups, of facts.Place, until time.Duration) []facts.Span
}

// The lags of FormerMember, PinnedClient, ClientTimeout and TokenClock.
var (
	formerMemberLag = lag{
		"its subscriber may have polled only a node that has left the cluster", anyNodeLeaves, departures,
	}
	pinnedClientLag = lag{"its subscriber asks only one node, which does not serve it", anyScriptIsStuck,
		pinnedPeriods}
	clientTimeoutLag = lag{
		"its subscriber had backed off, or timed out on a slow link or at a node that is down", anySubscriberWaits,
		afterTimeouts,
	}
	tokenClockLag = lag{
		"its subscriber has lately been refused while a node's clock was wrong", anySubscriberIsRefused,
		afterRefusals,
	}
)

func anyNodeLeaves(g *reach.Groups) bool {
	return len(g.Periods(func(e *reach.Epoch) bool { return e.Members.Size() < len(g.Nodes) })) > 0
}

func anyScriptIsStuck(g *reach.Groups) bool {
	return slices.ContainsFunc(g.Load.Scripted, func(s model.Scripted) bool {
		return len(pinnedPeriods(g, facts.Place{Node: s.Name}, facts.Never)) > 0
	})
}

func anySubscriberWaits(g *reach.Groups) bool {
	for of, p := range g.Pollers {
		if timesOut(g, p) || len(backoffs(g, of)) > 0 {
			return true
		}
	}
	return len(g.Pollers) > 0 && len(g.Periods(func(e *reach.Epoch) bool { return timeWithoutPushes(g, e) > 0 })) > 0
}

func anySubscriberIsRefused(g *reach.Groups) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(g.Pollers)), func(p reach.Poller) bool {
		return len(p.RefusalTimes) > 0
	})
}

// departures returns the periods of FormerMember: while a node that has left the cluster runs, and until the subscriber
// has had time to notice its end.
func departures(g *reach.Groups, of facts.Place, _ time.Duration) []facts.Span {
	if !g.Pollers[of].IsPolling {
		return nil
	}
	all := g.Periods(func(e *reach.Epoch) bool { return e.Members.Union(e.GoneNodes).Size() < len(g.Nodes) })
	for _, stall := range g.Times.Stalls { // a node that is removed during a pause runs again before it stops
		if !g.Epochs[g.At(stall.To)].Members.Contains(g.Epochs[g.At(stall.From)].Members) {
			all = append(all, facts.Span{From: stall.To, To: g.Latest(stall.To, g.Bounds.Converge)})
		}
	}
	return facts.Joined(all)
}

// pinnedPeriods returns the periods of PinnedClient.
func pinnedPeriods(g *reach.Groups, of facts.Place, _ time.Duration) []facts.Span {
	for _, s := range g.Load.Scripted {
		node, known := g.Numbers[fmt.Sprint("n", s.Node)]
		asksOneNode := s.Pinned || s.Protocol != model.GRPC
		if known && s.Name == of.Node && asksOneNode {
			home := g.Homes[s.Name]
			return g.Periods(func(e *reach.Epoch) bool {
				return !e.RunningNodes.Has(node) || !e.ServingNodes[home].Has(node)
			})
		}
	}
	return nil
}

// timeWithoutPushes returns for how long a subscriber gets no pushes if its poll first waits for each member that is
// down. It is 0 or less if the pushes go on.
//
//	poll |<- PushLease ->|<- unpushed ->|
//	     |<- PollInterval ->| timeout   | answer
func timeWithoutPushes(g *reach.Groups, e *reach.Epoch) time.Duration {
	return reach.PollInterval + time.Duration(e.Members.Minus(e.RunningNodes).Size())*g.Load.Timeout - g.PushLease
}

// backoffs returns the CatchUpPeriods that a poll has ended. The new list may differ from a node's as the old
// one did, because that node has yet to learn of a change. Converged would take both for one long difference.
func backoffs(g *reach.Groups, of facts.Place) (all []facts.Span) {
	if p := g.Pollers[of]; p.IsPolling {
		for _, period := range g.CatchUpPeriods(of.Node, of.Service) {
			if next, _ := slices.BinarySearch(p.ListTimes, period.To); next < len(p.ListTimes) &&
				p.ListTimes[next] <= period.To+1 {
				all = append(all, period)
			}
		}
	}
	return all
}

// timesOut reports whether a subscriber has given up on a slow link, or while a node was paused.
func timesOut(g *reach.Groups, p reach.Poller) bool {
	return len(p.Timeouts) > 0 || slices.ContainsFunc(g.Times.Stalls, func(stall facts.Span) bool {
		return len(stall.Among(facts.Joined(slices.Clone(p.UnansweredPolls)))) > 0
	})
}

// afterTimeouts returns the periods of ClientTimeout.
func afterTimeouts(g *reach.Groups, of facts.Place, until time.Duration) (all []facts.Span) {
	p := g.Pollers[of]
	if !p.IsPolling {
		for _, period := range g.Pollers[facts.Place{Node: of.Node}].Timeouts {
			period.To += g.Bounds.Converge
			if next, _ := slices.BinarySearch(p.ListTimes, period.From); next < len(p.ListTimes) {
				period.To = min(period.To, p.ListTimes[next]-1)
			}
			all = append(all, period)
		}
		return facts.Joined(all)
	}
	all = backoffs(g, of)
	if timesOut(g, p) {
		p.UnansweredPolls = slices.Concat(p.UnansweredPolls, p.Timeouts)
		failing := facts.Joined(slices.Concat(g.Outages(of.Node), p.UnansweredPolls))
		all = append(all, g.ForgottenPeriods(p, failing, facts.Joined(slices.Clone(g.Times.Stalls)))...)
	}
	if _, scripted := g.ScriptUsesConnection[of.Node]; !scripted && until < facts.Never {
		learns := g.Times.End
		if next, _ := slices.BinarySearch(p.ListTimes, until); next < len(p.ListTimes) {
			learns = p.ListTimes[next]
		}
		if gap := timeWithoutPushes(g, &g.Epochs[g.At(learns)]); gap > 0 {
			all = append(all, facts.Span{From: learns - gap, To: learns})
		}
	}
	return facts.Joined(all)
}

// ofLists returns the rule for the lists that a subscriber receives or holds.
func (l lag) ofLists(in history.Input) []rule[facts.View] {
	g := reach.Of(in)
	if !l.occurs(g) {
		return nil
	}
	return []rule[facts.View]{{l.when, func(v facts.View) bool {
		until := facts.Never // a list that it has just received is not late
		if v.Sampled {
			until = v.Answered
		}
		return v.Pushed() && facts.Within(l.periods(g, facts.Place{Service: v.Service, Node: v.Client}, until), v.Asked,
			v.Answered)
	}}}
}

// ofDisagreements returns the rule for a subscriber that disagrees with another viewer.
func (l lag) ofDisagreements(in history.Input) []rule[Disagreement] {
	g := reach.Of(in)
	if !l.occurs(g) {
		return nil
	}
	return []rule[Disagreement]{{l.when, func(d Disagreement) bool {
		var behind []facts.Span
		for _, viewer := range d.Nodes {
			behind = append(behind, l.periods(g, facts.Place{Service: d.ID.Service, Node: viewer}, d.Span.To)...)
		}
		return d.briefWithout(facts.Joined(behind))
	}}}
}
