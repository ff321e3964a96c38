package checker

import (
	"net/http"
	"slices"
	"time"

	"muster/model"
)

// awaitingAccounts returns the nodes that a request may need, and that may lack their accounts by AccountsNeedLeader.
func awaitingAccounts(in runInput) func(*model.Operation) nodeSet {
	if !groupsOf(in).logsIn || !in.tolerates(AccountsNeedLeader) {
		return func(*model.Operation) nodeSet { return nodeSet{} }
	}
	return startsOf(in).unserved
}

// withoutAccounts returns the rule of AccountsNeedLeader.
func withoutAccounts(in runInput) []rule[*model.Operation] {
	g, awaiting := groupsOf(in), awaitingAccounts(in)
	if !g.logsIn {
		return nil
	}
	when := "it needs the accounts of a node that is in no majority, and has served no request since its start"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		return !g.epochs[g.at(o.Invoked.T)].majority.contains(awaiting(o))
	}}}
}

// expiredTokens returns the rule of TokenClock, or none if the run cannot need it.
func expiredTokens(in runInput) []rule[*model.Operation] {
	wrong, when := groupsOf(in).tokenClocks(in)
	if len(wrong) == 0 {
		return nil
	}
	return []rule[*model.Operation]{{"it is forbidden while " + when, func(o *model.Operation) bool {
		return forbiddenDuring(o, wrong)
	}}}
}

// afterRefusals returns the periods of TokenClock for a subscriber: from each refused poll or subscription until a list
// shows that it is served again, or its next attempt is overdue.
func (g *groups) afterRefusals(of place, _ time.Duration) (all []span) {
	p := g.pollers[of]
	// Within the lease, a list may be a push for an earlier poll.
	retry, lease := pollLimit, g.pushLease
	if g.usesConnection(of.node) {
		retry, lease = redoInterval, 0
	}
	for _, at := range p.refused {
		period := span{From: at, To: g.latest(at, retry+2*g.load.Timeout)}
		if next, _ := slices.BinarySearch(p.lists, g.latest(at, lease)); next < len(p.lists) {
			period.To = min(period.To, p.lists[next]-1)
		}
		all = append(all, period)
	}
	return joined(all)
}

// refusedWrites returns the rule of TokenClock for the instances of connections, or none if the run cannot need it. A
// client that repeats a refused write records no heartbeats, but its connection keeps the earlier registration alive.
func refusedWrites(in runInput) []widening {
	wrong, when := groupsOf(in).tokenClocks(in)
	refused := map[instanceID][]*model.Operation{}
	for _, o := range in.operations() {
		if forbiddenDuring(o, wrong) && o.Invoked.Instance != nil {
			id := instanceID{Service: o.Invoked.Service, Key: inCluster(*o.Invoked.Instance).Key()}
			refused[id] = append(refused[id], o)
		}
	}
	if len(refused) == 0 {
		return nil
	}
	return []widening{{
		"it is in time when counted from a write over its connection that was forbidden while " + when,
		func(c *check, s *states) {
			sign := lastSign(c.actions, c.Answered)
			for _, o := range refused[c.id] {
				if c.connected && o.Invoked.T <= c.Answered && sign != nil && sign.Client == o.Invoked.Client &&
					sign.Node == nodeOf(o) {
					s.heard.To = max(s.heard.To, o.Completed.T)
				}
			}
		}}}
}

// forbiddenDuring reports whether a node refused a request's credentials in one of some periods.
func forbiddenDuring(o *model.Operation, periods []span) bool {
	return o.Completed.Status == http.StatusForbidden &&
		len(span{From: o.Invoked.T, To: o.Completed.T}.Among(periods)) > 0
}
