package reach

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// Groups says which nodes run and reach each other at each moment of a run. Every property asks it what a node was
// required to do.
//
// A group is a set of running nodes that all reach each other, and reach no other node. It must serve its clients as a
// cluster without faults does, once it has had time to notice its last change:
//
//	n3 is cut off    |==============================|
//	n1, n2 stable  ==|<- Detect ->|=================|<- Converge ->|== all three ==
//	n3 stable      ==|<- Detect ->|=================|
//	majority       ==|<- Elect ->|==================|<- Converge ->|===============
//
// Meanwhile, and where a bridge or an impaired link leaves no such groups, a node must still do what does not depend on
// the change. See knowledge.go for writes, package allowed for live instances, and serving.go for clients. Some
// systems promise more; see partial.go.
type Groups struct {
	Pace
	// Paces holds the pace of each node.
	Paces   []Pace
	Times   Times
	Bounds  history.Bounds
	Nodes   []string
	Numbers map[string]int
	// earliestRemoval is history.Input.EarliestRemoval.
	earliestRemoval time.Duration
	// Epochs cover the run and the time after it. The first begins at 0.
	Epochs []Epoch
	// Homes maps clients to their machine's index in Epoch.ReachedNodes. The default is 0.
	Homes map[string]int
	// ScriptUsesConnection says of each scripted client whether it uses a connection. The others speak protocol.
	ScriptUsesConnection map[string]bool
	protocol             model.Protocol
	// usesWatches is set if subscribers keep a watch open at one node.
	usesWatches bool
	// writesToLeader and anyNodeServes are those traits.
	writesToLeader, anyNodeServes bool
	// Load is empty for a run without a scenario.
	Load model.Load
	// unansweredWrites holds the result of findUnansweredWrites, by client.
	unansweredWrites map[string][]*model.Operation
	// HasAccounts is set if the cluster has accounts.
	HasAccounts bool
	// observed holds the results of Observed.
	observed map[bool]facts.Observations
	// Pollers holds the subscribers. PushLease is how long a node pushes to one after its last poll.
	Pollers   map[facts.Place]Poller
	PushLease time.Duration
	// ClientLosses are the periods in which clients lose packets, and may not have recovered from that.
	ClientLosses []facts.Span
	// halfOpenCuts are the periods in which a half-open cut is in force.
	halfOpenCuts []facts.Span
	// slowSetUps are the periods in which the clients' links are too slow for the set-up of a connection.
	slowSetUps []facts.Span
	// failedSetUps holds when each client failed to connect in those periods.
	failedSetUps map[string][]time.Duration
	// VoterChanges are in the order of time.
	VoterChanges []facts.VoterChange
	// electionTimes holds when a node became leader, in order.
	electionTimes []time.Duration
	// takeovers is the result of findTakeovers. It is empty unless the leader holds the timers.
	takeovers []facts.Span
	// expiryWatches are in the order of time. rolledBack is the result of findRollbacks.
	expiryWatches []*ExpiryWatch
	rolledBack    []NodeSet
	// AppliedTolerances holds the tolerances that have changed the epochs.
	AppliedTolerances []verdict.Tolerance
	// knowledgeCache caches knowledge, adaptedCache the periods in which some nodes have adapted, and catchUpCache
	// CatchUpPeriods.
	knowledgeCache map[delivery][]NodeSet
	adaptedCache   map[NodeSet][]facts.Span
	catchUpCache   map[facts.Place][]facts.Span
}

// Of returns the groups of a run. The first call also marks the gaps in the input's views; see markGaps.
func Of(in history.Input) *Groups {
	type key struct{}
	return history.Cached(in, key{}, newGroups)
}

func newGroups(in history.Input) *Groups {
	g := groupsFor(in, distro)
	if slices.ContainsFunc(in.Plan.Injections, CutsPort) {
		g.takeMajority(groupsFor(in, raft))
		g.takeForwarding(groupsFor(in, forwarding))
	}
	g.expiryWatches = g.findExpiryWatches()
	g.rolledBack = g.findRollbacks(in)
	g.Times = newTimes(in, g)
	if slices.ContainsFunc(in.Plan.Injections, run.Injection.Harms) {
		g.markGaps(in.Record(true).Views)
		g.markGaps(in.Record(false).Views)
	}
	g.observed = map[bool]facts.Observations{
		true:  facts.ObservationsOf(in.Record(true).Observed()),
		false: facts.ObservationsOf(in.Record(false).Observed()),
	}
	g.slowSetUps = ClientsBehind(in, min(g.Load.Timeout, setUpLimit), setUpTrips)
	g.findFailedSetUps(in.History)
	g.findUnansweredWrites(in)
	g.PushLease = cmp.Or(in.Traits().PushLease, 3*PollInterval)
	g.Pollers = pollersOf(in, g)
	return g
}

// groupsFor returns the groups that the traffic of one protocol forms.
func groupsFor(in history.Input, of protocol) *Groups {
	c := newCluster(in, of)
	g := &Groups{
		Pace: paceOf(in), Bounds: in.Bounds, Nodes: c.nodes, Numbers: map[string]int{}, Homes: map[string]int{},
		ScriptUsesConnection: map[string]bool{}, protocol: model.Protocol(in.Run.Protocol),
		knowledgeCache: map[delivery][]NodeSet{}, adaptedCache: map[NodeSet][]facts.Span{},
		catchUpCache: map[facts.Place][]facts.Span{}, usesWatches: in.Traits().Watches,
		writesToLeader: in.Traits().WritesToLeader, earliestRemoval: in.EarliestRemoval(),
		anyNodeServes: c.anyNodeServes, halfOpenCuts: halfOpenPeriods(in),
	}
	for number, name := range c.nodes {
		g.Numbers[name] = number
		g.Paces = append(g.Paces, g.of(name))
	}
	for machine, clients := range in.Run.Clients {
		for _, client := range clients {
			g.Homes[client] = max(c.number(machine)-len(c.nodes), 0)
		}
	}
	g.Load, _ = in.Load()
	g.HasAccounts = in.Scenario().Cluster.Accounts != nil
	for _, s := range g.Slowdowns {
		if s.hitsClients {
			g.ClientLosses = facts.Joined(
				append(g.ClientLosses, facts.Span{From: s.From, To: g.Latest(s.To, g.LossStaleness())}))
		}
	}
	for _, script := range g.Load.Scripted {
		g.ScriptUsesConnection[script.Name] = script.Protocol == model.GRPC
	}
	changes := c.changes(in)
	if c.hadEarlyDiskFault {
		g.AppliedTolerances = append(g.AppliedTolerances, verdict.EarlyDiskFault)
	}
	moments := []time.Duration{0}
	for _, change := range changes {
		at := min(max(change.At, 0), facts.Never/4)
		moments = append(moments, at, g.Latest(at, g.Bounds.Converge), g.Latest(at, g.Bounds.Detect),
			g.Latest(at, g.Bounds.Elect))
	}
	elections := history.Leaderships(in.Events)
	if len(changes) > 0 {
		for _, event := range elections {
			moments = append(moments, max(event.T, 0), g.Latest(max(event.T, 0), g.Bounds.Elect))
			if history.Leads(event) {
				g.electionTimes = append(g.electionTimes, event.T)
			}
		}
	}
	proposals := voterEvents(in.Events)
	for _, event := range proposals {
		moments = append(moments, max(event.T, 0))
	}
	slices.Sort(moments)
	builder := newEpochBuilder(c, g.Pace, elections, proposals)
	for _, at := range slices.Compact(moments) {
		for ; len(changes) > 0 && changes[0].At <= at; changes = changes[1:] {
			changes[0].Apply()
		}
		g.Epochs = append(g.Epochs, builder.epochAt(at))
	}
	g.VoterChanges = builder.voterChanges
	// A design that stores the time of each heartbeat lets a successor continue the timers.
	leaderHoldsTimers := in.Tolerates(verdict.NeedsMajority) && !in.Tolerates(verdict.WallClock)
	if leaderHoldsTimers {
		g.takeovers = g.findTakeovers(elections)
	}
	if len(g.Epochs) > 1 {
		g.findSources(c, in)
		g.findHorizons()
	}
	return g
}

// Observed returns the views of facts.Record.Observed, with their gaps marked. The caller must not change them.
func (g *Groups) Observed(ephemeral bool) facts.Observations { return g.observed[ephemeral] }

// At returns the index of the epoch that contains a moment.
func (g *Groups) At(moment time.Duration) int {
	return max(sort.Search(len(g.Epochs), func(i int) bool { return g.Epochs[i].From > moment })-1, 0)
}

// During returns the epochs that a period touches. There is at least one.
func (g *Groups) During(period facts.Span) []Epoch {
	first := g.At(period.From)
	return g.Epochs[first : max(first, g.At(period.To))+1]
}

// Always reports whether a condition holds in all epochs of a period.
func (g *Groups) Always(period facts.Span, holds func(*Epoch) bool) bool {
	epochs := g.During(period)
	for i := range epochs {
		if !holds(&epochs[i]) {
			return false
		}
	}
	return true
}

// Periods returns the maximal periods in which a condition holds, in order. The last may end at never.
func (g *Groups) Periods(holds func(*Epoch) bool) (all []facts.Span) {
	for i := range g.Epochs {
		if !holds(&g.Epochs[i]) {
			continue
		}
		to := facts.Never
		if i+1 < len(g.Epochs) {
			to = g.Epochs[i+1].From
		}
		if n := len(all); n > 0 && all[n-1].To == g.Epochs[i].From {
			all[n-1].To = to
		} else {
			all = append(all, facts.Span{From: g.Epochs[i].From, To: to})
		}
	}
	return all
}

// Since returns the moment from which a condition has held without a break. It must hold at the given moment.
func (g *Groups) Since(moment time.Duration, holds func(*Epoch) bool) time.Duration {
	i := g.At(moment)
	for i > 0 && holds(&g.Epochs[i-1]) {
		i--
	}
	return g.Epochs[i].From
}

// Calm reports whether the whole cluster must keep all its promises throughout a period. It then has no fault, except
// for wrong clocks, slow links and a minority of members that are long dead.
func (g *Groups) Calm(period facts.Span) bool {
	return g.Always(period, func(e *Epoch) bool { return e.IsCalm })
}

// IsFromMember reports whether the node of a view belonged to the cluster when it answered. A subscriber counts as a
// member.
func (g *Groups) IsFromMember(v facts.View) bool {
	node, known := g.Numbers[v.Node]
	return !known || g.Epochs[g.At(v.Answered)].Members.Has(node)
}

// UnsettledPeriods returns the periods that are not calm, in order.
func (g *Groups) UnsettledPeriods() []facts.Span {
	return g.Periods(func(e *Epoch) bool { return !e.IsCalm })
}

// NamesOf returns the names of some nodes.
func (g *Groups) NamesOf(set NodeSet) []string { return namesOf(g.Nodes, set) }

func namesOf(nodes []string, set NodeSet) (names []string) {
	for node := range set.All() {
		names = append(names, nodes[node])
	}
	return names
}

// Absences returns the periods in which a node is stopped, paused or removed. An unknown name has none.
func (g *Groups) Absences(name string) []facts.Span {
	node, known := g.Numbers[name]
	return g.Periods(func(e *Epoch) bool { return known && !e.RunningNodes.Has(node) })
}
