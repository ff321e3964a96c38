package checker

import (
	"net/http"
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/model"
)

// This file says when a subscriber has had its last chance to learn, by its own polling and timeouts.

// A Nacos subscriber over HTTP polls after firstPoll, and once a node has answered every pollInterval (HostReactor).
// Each poll that fails or finds no instance doubles the wait, up to pollLimit.
const (
	firstPoll    = time.Second
	pollInterval = 10 * time.Second
	pollLimit    = time.Minute
)

// A Nacos client over gRPC allows setUpLimit for a new connection to be answered, which takes setUpTrips round trips.
const setUpLimit, setUpTrips = 3 * time.Second, 3

// redoInterval is the time after which such a client repeats a subscription that has failed (RedoScheduledTask).
const redoInterval = 3 * time.Second

// poller is what a history shows of the polls of one subscriber.
type poller struct {
	// polls is false if it is known to use a connection instead.
	polls bool
	// empty are the periods in which a poll may have found no instance, and filled the times of the other lists.
	empty  []span
	filled []time.Duration
	// lists are the times of all its lists.
	lists []time.Duration
	// unanswered are the polls that failed before its first instance, or during a fault. timedOut are the other
	// polls, or the connections, that failed while its link was too slow, and the connections that failed at a node
	// that did not serve it. Connections belong to no service.
	unanswered, timedOut []span
	// refused are the times at which it was forbidden while a wrong clock may have made its token expire.
	refused []time.Duration
}

// pollersOf returns the subscribers of a run. Only a node that lists no instance makes a poll find none, so a
// subscriber's wrong empty list excuses nothing for long.
func pollersOf(in runInput, g *groups) map[place]poller {
	all := map[place]poller{}
	observed, _ := byService(slices.Concat(in.record(true).Observed(), in.record(false).Observed()))
	type selection struct {
		service model.Service
		filter  model.Filter
	}
	vacant := map[selection][]span{}
	firstFailure := map[place]time.Duration{}
	for i := range slices.Backward(in.History.Records) {
		if r := &in.History.Records[i]; r.Call == model.ClientUnserved {
			firstFailure[place{r.Service, r.Client}] = r.T
		}
	}
	for _, s := range in.subscriptions() {
		// The request that subscribes is no poll. If it fails, the first list is already the answer to one.
		subscribed := s.span.From
		if failed, ever := firstFailure[place{s.service, s.client}]; ever {
			subscribed = min(subscribed, failed)
		}
		p, of := all[place{s.service, s.client}], selection{s.service, s.filter}
		p.polls = p.polls || s.polls || !g.usesConnection(s.client)
		for i, push := range s.pushes {
			p.lists = append(p.lists, push.Answered)
			if len(push.Listed) > 0 {
				p.filled = append(p.filled, push.Answered)
				continue
			}
			if vacant[of] == nil {
				vacant[of] = emptyAtNodes(observed[s.service], s.filter)
			}
			unseen := span{From: push.Answered, To: push.Answered + g.load.ObserveInterval + g.bounds.Sync}
			held := span{From: max(push.Answered, subscribed+firstPoll), To: s.until(i)}
			p.empty = append(p.empty, held.Within(joined(append(slices.Clip(held.Among(vacant[of])), unseen)))...)
		}
		all[place{s.service, s.client}] = p
	}
	// The periods in which the clients' links are too slow for a poll, and for the set-up of a connection.
	tooSlow := map[bool][]span{
		false: clientsBehind(in, g.load.Timeout, facts.ReadTrips),
		true:  clientsBehind(in, min(g.load.Timeout, setUpLimit), setUpTrips),
	}
	// refusals counts each client's failures at nodes that serve it, since its last push. One may be the end of an idle
	// connection. After two, it is not waiting for the other nodes.
	refusals := map[string]int{}
	expiring, _ := g.tokenClocks(in)
	for i := range in.History.Records {
		if r := &in.History.Records[i]; r.Call == model.Pushed {
			delete(refusals, r.Client)
		} else if r.Call == model.ClientUnserved {
			p := all[place{r.Service, r.Client}]
			failed := span{From: r.T, To: r.T + firstPoll}
			connects := g.usesConnection(r.Client)
			polledInFault := !connects && !g.calm(failed)
			if len(p.filled) == 0 || r.T < p.filled[0] || g.losesPackets(r.T) || polledInFault {
				p.unanswered = append(p.unanswered, failed)
			}
			if r.Status == http.StatusForbidden && facts.Within(expiring, r.T, r.T) {
				p.refused = append(p.refused, r.T)
			}
			waited := span{From: r.T - g.load.Timeout, To: r.T}
			node, known := g.numbers[r.Node]
			unserved := known && !g.epochs[g.at(r.T)].served[g.homes[r.Client]].has(node)
			if !unserved {
				refusals[r.Client]++
			}
			uncounted := connects || !slices.Contains(p.unanswered, failed)
			onSlowLink := len(waited.Among(tooSlow[connects])) > 0 && uncounted
			atLostNode := connects && unserved && refusals[r.Client] < 2
			if onSlowLink ||
				atLostNode {
				p.timedOut = append(p.timedOut, failed)
			}
			all[place{r.Service, r.Client}] = p
		}
	}
	return all
}

// emptyAtNodes returns the periods in which a node may have listed no instance that passes a filter.
func emptyAtNodes(observed []view, filter model.Filter) []span {
	ofNode, nodes := facts.ByNode(slices.DeleteFunc(slices.Clone(observed), view.Pushed))
	if len(nodes) == 0 {
		return []span{{To: never}}
	}
	var all []span
	for _, node := range nodes {
		since, empty := time.Duration(0), true
		for _, v := range ofNode[node] {
			was := empty
			empty = !slices.ContainsFunc(v.Listed, func(i model.Instance) bool { return filter.Includes(i.Cluster) })
			if was || empty || v.Resumes {
				all = append(all, span{From: since, To: v.Answered})
			}
			since = v.Asked
		}
		if empty {
			all = append(all, span{From: since, To: never})
		}
	}
	return joined(all)
}

// losesPackets reports whether clients lose packets at a moment, or did lately.
func (g *groups) losesPackets(at time.Duration) bool {
	return len(span{From: at, To: at}.Among(g.clientLosses)) > 0
}

// wait returns the longest wait for the next poll, after polls at an interval have failed during a period.
func (p poller) wait(interval time.Duration, failing span) time.Duration {
	wait := 2 * interval
	for range failing.Among(joined(p.unanswered)) {
		wait = min(2*wait, pollLimit)
	}
	for left := failing.Length(); left >= wait && wait < pollLimit; wait *= 2 {
		left -= wait
	}
	return min(wait, pollLimit)
}

// catchingUp returns the periods in which a subscriber may be behind although its nodes are not. After a fault, a call
// that began earlier must time out first, and then the next poll must come.
func (g *groups) catchingUp(client string, service model.Service) []span {
	at, home := place{service, client}, g.homes[client]
	if all, cached := g.behind[at]; cached {
		return all
	}
	var all []span
	add := func(p span, wait time.Duration) {
		all = append(all, span{From: p.From, To: g.latest(p.To, wait+g.load.Timeout)})
	}
	outages := g.outages(client)
	for _, p := range outages {
		add(p, 0)
	}
	if g.usesConnection(client) {
		for _, p := range g.pollers[at].unanswered {
			add(p, g.bounds.Converge)
		}
	} else {
		hindered := func(e *epoch) bool { return !e.reached[home].contains(e.members.minus(e.abandoned)) }
		for _, p := range g.periods(hindered) {
			add(p, pollInterval)
		}
		// A node that resumes still has its subscribers, and may push an old list before it drops them.
		for i := 1; i < len(g.epochs); i++ {
			before, e := &g.epochs[i-1], &g.epochs[i]
			paused := before.members.intersection(before.abandoned).minus(before.gone)
			if !paused.intersection(e.running).minus(e.started).empty() {
				add(span{From: e.from, To: e.from}, pollInterval)
			}
		}
		failing := joined(slices.Concat(outages, g.pollers[at].unanswered))
		all = append(all, g.forgotten(g.pollers[at], failing, nil)...)
	}
	g.behind[at] = joined(all)
	return g.behind[at]
}

// outages returns the periods in which a client reaches no node for certain.
func (g *groups) outages(client string) []span {
	return g.periods(func(e *epoch) bool { return e.reached[g.homes[client]].empty() })
}

// forgotten returns the periods in which no node may know of a subscriber, because it polls too rarely. A poll that
// failed during one of the stalls may still arrive at that stall's end.
func (g *groups) forgotten(of poller, outages, stalls []span) (all []span) {
	failing := span{From: longAgo, To: longAgo} // from the first failure in a row to the next poll
	for _, p := range joined(slices.Concat(outages, of.empty)) {
		if p.From > failing.To {
			failing.From = p.From
		}
		wait := of.wait(pollInterval, span{From: failing.From, To: p.To})
		failing.To = g.latest(p.To, wait+g.load.Timeout)
		// Once the pushes for its earlier polls have ended, a list proves that it has polled again.
		arrived := p.To
		for _, stall := range p.Among(stalls) {
			arrived = max(arrived, stall.To)
		}
		next, _ := slices.BinarySearch(of.filled, g.latest(arrived, g.pushLease+g.load.Timeout))
		if next < len(of.filled) {
			failing.To = min(failing.To, of.filled[next]-1)
		}
		if len(of.filled) > 0 && p.To < of.lists[0] { // no node had told it to poll less often
			polled := g.latest(p.To, of.wait(firstPoll, span{From: failing.From, To: p.To})+g.load.Timeout)
			failing.To = min(failing.To, max(polled, of.filled[0]))
		}
		if len(span{From: failing.From, To: p.To}.Among(outages)) > 0 {
			all = append(all, span{From: p.From, To: failing.To})
		} else if wait > g.pushLease {
			all = append(all, span{From: failing.From + g.pushLease, To: failing.To})
		}
	}
	return all
}

// lossStaleness returns how much older a subscriber's list may be while it loses packets. A lost datagram is not sent
// again, and a connection may stall until the client replaces it.
func (g *groups) lossStaleness() time.Duration { return g.bounds.Converge + g.load.Timeout }

// pushLeaseOf returns for how long the nodes of a profile push to a subscriber after its last poll.
func pushLeaseOf(profile string) time.Duration {
	if profile == profileNacos1 {
		return pollInterval
	}
	return 3 * pollInterval
}
