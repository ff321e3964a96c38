package reach

import (
	"net/http"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
)

// This file says when a subscriber has had its last chance to learn, by its own polling and timeouts.

// A Nacos subscriber over HTTP polls after firstPoll, and once a node has answered every PollInterval (HostReactor).
// Each poll that fails or finds no instance doubles the wait, up to PollLimit.
const (
	firstPoll    = time.Second
	PollInterval = 10 * time.Second
	PollLimit    = time.Minute
)

// A Nacos client over gRPC allows setUpLimit for a new connection to be answered, which takes setUpTrips round trips.
const setUpLimit, setUpTrips = 3 * time.Second, 3

// RedoInterval is the time after which such a client repeats a subscription that has failed (RedoScheduledTask).
const RedoInterval = 3 * time.Second

// Poller is what a history shows of the polls of one subscriber.
type Poller struct {
	// IsPolling is false if it is known to use a connection instead.
	IsPolling bool
	// usesWatch is set for a client that has a working watch whenever it gets a list.
	usesWatch bool
	// emptyPeriods are the periods in which a poll may have found no instance, and nonEmptyListTimes the times of the
	// other lists.
	emptyPeriods      []facts.Span
	nonEmptyListTimes []time.Duration
	// oneSidedPeriods are the periods in which it holds a list that another node may never have had. Each begins just
	// after the list arrives.
	oneSidedPeriods []facts.Span
	// ListTimes are the times of all its lists.
	ListTimes []time.Duration
	// UnansweredPolls are the polls that failed before its first instance, or during a fault. Timeouts are the other
	// polls, or the connections, that failed while its link was too slow, and the connections that failed at a node
	// that did not serve it. Connections belong to no service.
	UnansweredPolls, Timeouts []facts.Span
	// RefusalTimes are the times at which it was forbidden while a wrong clock may have made its token expire.
	RefusalTimes []time.Duration
}

// pollersOf returns the subscribers of a run. Only a node that lists no instance makes a poll find none, so a
// subscriber's wrong empty list excuses nothing for long.
func pollersOf(in history.Input, g *Groups) map[facts.Place]Poller {
	all := map[facts.Place]Poller{}
	type selection struct {
		service model.Service
		filter  model.Filter
	}
	vacant := map[selection][]facts.Span{}
	firstFailure := map[facts.Place]time.Duration{}
	for i := range slices.Backward(in.History.Records) {
		if r := &in.History.Records[i]; r.Call == model.ClientUnserved {
			firstFailure[facts.Place{Service: r.Service, Node: r.Client}] = r.T
		}
	}
	for _, s := range in.Subscriptions() {
		// The request that subscribes is no poll. If it fails, the first list is already the answer to one.
		subscribed := s.Span.From
		if failed, ever := firstFailure[facts.Place{Service: s.Service, Node: s.Client}]; ever {
			subscribed = min(subscribed, failed)
		}
		p := all[facts.Place{Service: s.Service, Node: s.Client}]
		of := selection{s.Service, s.Filter}
		p.usesWatch = in.Traits().Watches
		p.IsPolling = p.IsPolling || s.Polls || !g.UsesConnection(s.Client)
		for i, push := range s.Pushes {
			p.ListTimes = append(p.ListTimes, push.Answered)
			// A node knows a subscriber for at least one lease.
			held := facts.Span{From: max(push.Answered+1, s.Span.From+g.PushLease-g.Load.Timeout), To: s.Until(i) - 1}
			if held.From < held.To && g.isOneSided(*push) {
				p.oneSidedPeriods = append(p.oneSidedPeriods, held)
			}
			if len(push.Listed) > 0 {
				p.nonEmptyListTimes = append(p.nonEmptyListTimes, push.Answered)
				continue
			}
			if p.usesWatch {
				continue
			}
			if vacant[of] == nil {
				vacant[of] = g.emptyAtNodes(s.Service, s.Filter)
			}
			unseen := facts.Span{From: push.Answered, To: push.Answered + g.Load.ObserveInterval + g.Bounds.Sync}
			held = facts.Span{From: max(push.Answered, subscribed+firstPoll), To: s.Until(i)}
			p.emptyPeriods = append(p.emptyPeriods,
				held.Within(facts.Joined(append(slices.Clip(held.Among(vacant[of])), unseen)))...)
		}
		all[facts.Place{Service: s.Service, Node: s.Client}] = p
	}
	// The periods in which the clients' links are too slow for a poll, and for the set-up of a connection.
	tooSlow := map[bool][]facts.Span{
		false: ClientsBehind(in, g.Load.Timeout, facts.ReadTrips),
		true:  g.slowSetUps,
	}
	// refusals counts each client's failures at nodes that serve it, since its last push. One may be the end of an idle
	// connection. After two, it is not waiting for the other nodes.
	refusals := map[string]int{}
	expiring, _ := g.TokenClocks(in)
	for i := range in.History.Records {
		if r := &in.History.Records[i]; r.Call == model.Pushed {
			delete(refusals, r.Client)
		} else if r.Call == model.ClientUnserved {
			p := all[facts.Place{Service: r.Service, Node: r.Client}]
			failed := facts.Span{From: r.T, To: r.T + firstPoll}
			connects := g.UsesConnection(r.Client)
			polledInFault := !connects && !g.Calm(failed)
			if len(p.nonEmptyListTimes) == 0 || r.T < p.nonEmptyListTimes[0] || g.LosesPackets(r.T) || polledInFault {
				p.UnansweredPolls = append(p.UnansweredPolls, failed)
			}
			if r.Status == http.StatusForbidden && facts.Within(expiring, r.T, r.T) {
				p.RefusalTimes = append(p.RefusalTimes, r.T)
			}
			waited := facts.Span{From: r.T - g.Load.Timeout, To: r.T}
			node, known := g.Numbers[r.Node]
			unserved := known && !g.Epochs[g.At(r.T)].ServingNodes[g.Homes[r.Client]].Has(node)
			if !unserved {
				refusals[r.Client]++
			}
			uncounted := connects || !slices.Contains(p.UnansweredPolls, failed)
			onSlowLink := len(waited.Among(tooSlow[connects])) > 0 && uncounted
			atLostNode := connects && unserved && refusals[r.Client] < 2
			if onSlowLink || atLostNode {
				p.Timeouts = append(p.Timeouts, failed)
			}
			all[facts.Place{Service: r.Service, Node: r.Client}] = p
		}
	}
	return all
}

// isOneSided reports whether a subscriber that draws its nodes got a list from a node that may differ from another.
// A script polls one node. So does a subscriber that announces its polls, whose lists name no sender.
func (g *Groups) isOneSided(push facts.View) bool {
	sender, known := g.Numbers[push.Sender]
	if !known || g.staysAtNode(push.Client) || !g.isBalanced(push.Client) {
		return false
	}
	e := &g.Epochs[g.At(push.Answered)]
	for node := range e.RunningNodes.All() {
		if !e.PromptPeers[node].Has(sender) {
			return true
		}
	}
	return false
}

// emptyAtNodes returns the periods in which a node may have listed no instance that passes a filter.
func (g *Groups) emptyAtNodes(service model.Service, filter model.Filter) []facts.Span {
	ofNode := map[string][]*facts.View{}
	for _, observed := range []facts.Observations{g.Observed(true), g.Observed(false)} {
		for viewer, views := range observed[service] {
			if !views[0].Pushed() {
				ofNode[viewer] = append(ofNode[viewer], views...)
			}
		}
	}
	if len(ofNode) == 0 {
		return []facts.Span{{To: facts.Never}}
	}
	var all []facts.Span
	for _, views := range ofNode {
		since := time.Duration(0)
		empty := true
		for _, v := range views {
			was := empty
			empty = !slices.ContainsFunc(v.Listed, func(i model.Instance) bool { return filter.Includes(i.Cluster) })
			if was || empty || v.Resumes {
				all = append(all, facts.Span{From: since, To: v.Answered})
			}
			since = v.Asked
		}
		if empty {
			all = append(all, facts.Span{From: since, To: facts.Never})
		}
	}
	return facts.Joined(all)
}

// LosesPackets reports whether clients lose packets at a moment, or did lately.
func (g *Groups) LosesPackets(at time.Duration) bool {
	return len(facts.Span{From: at, To: at}.Among(g.ClientLosses)) > 0
}

// wait returns the longest wait for the next poll, after polls at an interval have failed during a period.
func (p Poller) wait(interval time.Duration, failing facts.Span) time.Duration {
	wait := 2 * interval
	for range failing.Among(facts.Joined(p.UnansweredPolls)) {
		wait = min(2*wait, PollLimit)
	}
	for left := failing.Length(); left >= wait && wait < PollLimit; wait *= 2 {
		left -= wait
	}
	return min(wait, PollLimit)
}

// CatchUpPeriods returns the periods in which a subscriber may be behind although its nodes are not. After a fault, a
// call that began earlier must time out first, and then the next poll must come.
func (g *Groups) CatchUpPeriods(client string, service model.Service) []facts.Span {
	at := facts.Place{Service: service, Node: client}
	home := g.Homes[client]
	if all, cached := g.catchUpCache[at]; cached {
		return all
	}
	var all []facts.Span
	add := func(p facts.Span, wait time.Duration) {
		all = append(all, facts.Span{From: p.From, To: g.Latest(p.To, wait+g.Load.Timeout)})
	}
	outages := g.Outages(client)
	for _, p := range outages {
		add(p, 0)
	}
	if g.UsesConnection(client) {
		for _, p := range g.Pollers[at].UnansweredPolls {
			add(p, g.Bounds.Converge)
		}
	} else {
		hindered := func(e *Epoch) bool { return !e.ReachedNodes[home].Contains(e.Members.Minus(e.abandonedNodes)) }
		for _, p := range g.Periods(hindered) {
			add(p, PollInterval)
		}
		// A node that resumes still has its subscribers, and may push an old list before it drops them.
		for i := 1; i < len(g.Epochs); i++ {
			before := &g.Epochs[i-1]
			e := &g.Epochs[i]
			paused := before.Members.Intersection(before.abandonedNodes).Minus(before.GoneNodes)
			if !paused.Intersection(e.RunningNodes).Minus(e.StartedNodes).Empty() {
				add(facts.Span{From: e.From, To: e.From}, PollInterval)
			}
		}
		failing := facts.Joined(slices.Concat(outages, g.Pollers[at].UnansweredPolls))
		all = append(all, g.ForgottenPeriods(g.Pollers[at], failing, nil)...)
	}
	g.catchUpCache[at] = facts.Joined(all)
	return g.catchUpCache[at]
}

// Outages returns the periods in which a client reaches no node for certain. Polls reach no drained node.
func (g *Groups) Outages(client string) []facts.Span {
	avoidsDrained := g.isBalanced(client) && !g.staysAtNode(client)
	return g.Periods(func(e *Epoch) bool {
		reached := e.ReachedNodes[g.Homes[client]]
		if avoidsDrained {
			reached = reached.Minus(e.drainedNodes)
		}
		return reached.Empty()
	})
}

// ForgottenPeriods returns the periods in which no node may know of a subscriber, because it polls too rarely. A poll
// that failed during one of the stalls may still arrive at that stall's end.
//
// It also returns the time from a one-sided list to the next poll. Its sender may forget the subscriber at any moment,
// and the node that knows the subscriber then has no change to push:
//
//	n1, cut off   -  -  -  -  -  -  -  -  -  -
//	n2            -  a  a  a  a  -  -  -  -  -
//	subscriber    -  a  a  a  a  a  a  a  -  -
//	              ↑ polls n1  ↑           ↑ polls again
//	                          n2's lease ends
func (g *Groups) ForgottenPeriods(of Poller, outages, stalls []facts.Span) (all []facts.Span) {
	for _, held := range of.oneSidedPeriods {
		held.To = min(held.To, g.Latest(held.From, PollInterval+g.Load.Timeout))
		all = append(all, held)
	}
	failing := facts.Span{From: LongAgo, To: LongAgo} // from the first failure in a row to the next poll
	for _, p := range facts.Joined(slices.Concat(outages, of.emptyPeriods)) {
		if p.From > failing.To {
			failing.From = p.From
		}
		wait := of.wait(PollInterval, facts.Span{From: failing.From, To: p.To})
		failing.To = g.Latest(p.To, wait+g.Load.Timeout)
		// Once the pushes for its earlier polls have ended, a list proves that it has polled again.
		arrived := p.To
		for _, stall := range p.Among(stalls) {
			arrived = max(arrived, stall.To)
		}
		next, _ := slices.BinarySearch(of.nonEmptyListTimes, g.Latest(arrived, g.PushLease+g.Load.Timeout))
		if next < len(of.nonEmptyListTimes) {
			failing.To = min(failing.To, of.nonEmptyListTimes[next]-1)
		}
		if next, _ := slices.BinarySearch(of.ListTimes, p.To-firstPoll+1); of.usesWatch && next < len(of.ListTimes) {
			failing.To = min(failing.To, g.Latest(max(p.To, of.ListTimes[next]), g.Load.Timeout))
		}
		if len(of.nonEmptyListTimes) > 0 && p.To < of.ListTimes[0] { // no node had asked it to poll less often
			polled := g.Latest(p.To, of.wait(firstPoll, facts.Span{From: failing.From, To: p.To})+g.Load.Timeout)
			failing.To = min(failing.To, max(polled, of.nonEmptyListTimes[0]))
		}
		all = append(all, failing.Within(of.oneSidedPeriods)...)
		if len(facts.Span{From: failing.From, To: p.To}.Among(outages)) > 0 {
			all = append(all, facts.Span{From: p.From, To: failing.To})
		} else if wait > g.PushLease {
			all = append(all, facts.Span{From: failing.From + g.PushLease, To: failing.To})
		}
	}
	return all
}

// LossStaleness returns how much older a subscriber's list may be while it loses packets. A lost datagram is not sent
// again, and a connection may stall until the client replaces it.
func (g *Groups) LossStaleness() time.Duration { return g.Bounds.Converge + g.Load.Timeout }
