package tolerance

import (
	"net/http"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
	"muster/model"
)

// awaitingAccounts returns the nodes that a request may need, and that may lack their accounts by AccountsNeedLeader.
func awaitingAccounts(in history.Input) func(*model.Operation) reach.NodeSet {
	if !reach.Of(in).HasAccounts || !in.Tolerates(verdict.AccountsNeedLeader) {
		return func(*model.Operation) reach.NodeSet { return reach.NodeSet{} }
	}
	return startsOf(in).unservedNodes
}

// withoutAccounts returns the rule of AccountsNeedLeader.
//
//	n3 is cut off   |=====================
//	n3 restarts          ^
//	requests at n3         x  x  x  x  x    excused, until one succeeds
func withoutAccounts(in history.Input) []rule[*model.Operation] {
	g := reach.Of(in)
	awaiting := awaitingAccounts(in)
	if !g.HasAccounts {
		return nil
	}
	when := "it needs the accounts of a node that is in no majority, and has served no request since its start"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		return !g.Epochs[g.At(o.Invoked.T)].Majority.Contains(awaiting(o))
	}}}
}

// expiredTokens returns the rule of TokenClock, or none if the run cannot need it. Any node's clock counts, because one
// node dates a token and another checks it.
//
//	n1's clock is wrong  |=========|<- Converge ->|
//	status 403              excused      excused      violated
func expiredTokens(in history.Input) []rule[*model.Operation] {
	wrong, when := reach.Of(in).TokenClocks(in)
	if len(wrong) == 0 {
		return nil
	}
	return []rule[*model.Operation]{{"it is forbidden while " + when, func(o *model.Operation) bool {
		return forbiddenDuring(o, wrong)
	}}}
}

// afterRefusals returns the periods of TokenClock for a subscriber: from each refused poll or subscription until a list
// shows that it is served again, or its next attempt is overdue.
func afterRefusals(g *reach.Groups, of facts.Place, _ time.Duration) (all []facts.Span) {
	p := g.Pollers[of]
	// Within the lease, a list may be a push for an earlier poll.
	retry := reach.PollLimit
	lease := g.PushLease
	if g.UsesConnection(of.Node) {
		retry = reach.RedoInterval
		lease = 0
	}
	for _, at := range p.RefusalTimes {
		period := facts.Span{From: at, To: g.Latest(at, retry+2*g.Load.Timeout)}
		if next, _ := slices.BinarySearch(p.ListTimes, g.Latest(at, lease)); next < len(p.ListTimes) {
			period.To = min(period.To, p.ListTimes[next]-1)
		}
		all = append(all, period)
	}
	return facts.Joined(all)
}

// refusedWrites returns the rule of TokenClock for the instances of connections, or none if the run cannot need it. A
// client that repeats a refused write records no heartbeats, but its connection keeps the earlier registration alive.
//
//	heartbeat      |
//	register, 403       |<- RemovedAfter + ExpirySlack ->| must be gone
func refusedWrites(in history.Input) []Widening {
	wrong, when := reach.Of(in).TokenClocks(in)
	refused := map[facts.InstanceID][]*model.Operation{}
	for _, o := range in.Operations() {
		if forbiddenDuring(o, wrong) && o.Invoked.Instance != nil {
			id := facts.InstanceID{Service: o.Invoked.Service, Key: history.InCluster(*o.Invoked.Instance).Key()}
			refused[id] = append(refused[id], o)
		}
	}
	if len(refused) == 0 {
		return nil
	}
	return []Widening{{
		"it is in time when counted from a write over its connection that was forbidden while " + when,
		func(c *allowed.Check, s *allowed.States) {
			sign := history.LastSign(c.Instance.Actions, c.List.Answered)
			for _, o := range refused[c.Instance.ID] {
				if c.Instance.HasConnection && o.Invoked.T <= c.List.Answered && sign != nil &&
					sign.Client == o.Invoked.Client && sign.Node == history.NodeOf(o) {
					s.Renew(o.Completed.T)
				}
			}
		}}}
}

// forbiddenDuring reports whether a node refused a request's credentials in one of some periods.
func forbiddenDuring(o *model.Operation, periods []facts.Span) bool {
	return o.Completed.Status == http.StatusForbidden &&
		len(facts.Span{From: o.Invoked.T, To: o.Completed.T}.Among(periods)) > 0
}
