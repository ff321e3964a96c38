package checker

import (
	"slices"
	"sort"
	"time"

	"muster/model"
	"muster/model/run"
)

// groups says which nodes run and reach each other at each moment of a run. Every property asks it what a node owed.
//
// A group is a set of running nodes that all reach each other, and reach no other node. It owes its clients what a
// cluster without faults owes, once it has had time to notice its last change:
//
//	n3 is cut off    |==============================|
//	n1, n2 stable  ==|<- Detect ->|=================|<- Converge ->|== all three ==
//	n3 stable      ==|<- Detect ->|=================|
//	majority       ==|<- Elect ->|==================|<- Converge ->|===============
//
// Meanwhile, and where a bridge or an impaired link leaves no such groups, a node still owes what does not depend on
// the change. See knowledge.go for writes, leases.go for live instances, and serving.go for clients.
type groups struct {
	pace
	// paces holds the pace of each node.
	paces   []pace
	times   times
	bounds  Bounds
	nodes   []string
	numbers map[string]int
	// epochs cover the run and the time after it. The first begins at 0.
	epochs []epoch
	// homes maps clients to their machine's index in epoch.reached. The default is 0.
	homes map[string]int
	// scripts says of each scripted client whether it uses a connection. The others speak protocol.
	scripts  map[string]bool
	protocol model.Protocol
	// load is empty for a run without a scenario.
	load model.Load
	// logsIn is set if the cluster has accounts.
	logsIn bool
	// pollers holds the subscribers. pushLease is how long a node pushes to one after its last poll.
	pollers   map[place]poller
	pushLease time.Duration
	// clientLosses are the periods in which clients lose packets, and may not have recovered from that.
	clientLosses []span
	// tolerated holds the tolerances that have changed the epochs.
	tolerated []Tolerance
	// known caches knowledge, and behind catchingUp.
	known  map[delivery][]nodeSet
	behind map[place][]span
}

// epoch is a period in which the cluster does not change, and no time limit ends. Its slices have an element per node.
type epoch struct {
	from time.Duration
	// running are the members that are neither stopped nor paused. started have begun to run at from, with an empty
	// memory. forgetful are the started and the stopped nodes. gone are the nodes that have been stopped for
	// Bounds.Detect.
	members, running, started, forgetful, gone nodeSet
	// abandoned are the nodes that have been stopped or paused for Bounds.Detect, so that their clients have moved on.
	abandoned nodeSet
	// returned are the started nodes that may have been paused or cut off instead, and so may be behind.
	returned nodeSet
	// reach holds the nodes that a node may reach, itself included. linked holds the nodes that it certainly reaches,
	// and settled the nodes that it has reached for Bounds.Converge.
	reach, linked, settled []nodeSet
	// forwards is like reach for forwarded requests. It is nil if no port is ever cut.
	forwards []nodeSet
	// heard holds the linked nodes whose links have not just healed. prompt holds the nodes whose new writes reach it
	// within Bounds.Sync: the settled ones, and any that started after it, and so cannot have given up on it.
	heard, prompt []nodeSet
	// quiet are the running nodes that have had time to notice the last change of each of their links. stable are the
	// nodes of the groups in which all are quiet.
	quiet, stable nodeSet
	// quorum is the group that has a majority of the members, if there is one. majority is that group once it has had
	// time to elect a leader, while its disks work. Without such a group, it is a leader and the followers that it
	// reaches, if they are enough.
	quorum, majority nodeSet
	// faulty are the nodes whose disks have a fault, or had one in the last Bounds.Converge.
	faulty nodeSet
	// horizons holds, for the nodes outside majority, when they last had all acknowledged persistent writes; 0 if that
	// is unknown.
	horizons []time.Duration
	// sources holds, for each started node, the peers whose state it must show from its first answer.
	sources []nodeSet
	// reached has an element per machine of the clients: the nodes that it certainly reaches. served holds the nodes
	// that it has reached for Bounds.Converge. connected is like reached for the connections that it has, which need
	// no resolver. dropped holds the nodes to which it has lost its connections at from.
	reached, served, connected, dropped []nodeSet
	// scrambled is set while datagrams are duplicated, reordered or cut, and for Bounds.Converge afterwards.
	scrambled bool
	// calm is set if there is a stable majority that serves all clients, and any other member has been stopped or
	// paused for Bounds.Detect.
	calm bool
}

// hasStableMajority reports whether there is a majority that has noticed its last change, and that all clients reach.
func (e *epoch) hasStableMajority() bool {
	for node := range e.majority.all() {
		if !e.commits(node) {
			return false
		}
	}
	return !e.majority.empty() && e.undivided() && e.stable.contains(e.majority) &&
		!slices.ContainsFunc(e.served, func(served nodeSet) bool { return !served.contains(e.majority) })
}

// complete reports whether the cluster is calm, and no paused member can hold a write that the others lack.
func (e *epoch) complete() bool { return e.calm && e.members.minus(e.gone) == e.running }

// linkedToAll returns the nodes that each of some nodes certainly reaches.
func (e *epoch) linkedToAll(nodes nodeSet) nodeSet {
	common := e.members
	for node := range nodes.all() {
		common = common.intersection(e.linked[node])
	}
	return common
}

// groupsOf returns the groups of a run. The first call also marks the gaps in the input's views; see markGaps.
func groupsOf(in runInput) *groups {
	type key struct{}
	return cached(in, key{}, newGroups)
}

func newGroups(in runInput) *groups {
	g := groupsFor(in, distro)
	if slices.ContainsFunc(in.Plan.Strikes, cutsPort) {
		g.takeMajority(groupsFor(in, raft))
		g.takeForwarding(groupsFor(in, forwarding))
	}
	g.times = newTimes(in, g)
	if slices.ContainsFunc(in.Plan.Strikes, run.Injection.Harms) {
		g.markGaps(in.record(true).Views)
		g.markGaps(in.record(false).Views)
	}
	g.pollers, g.pushLease = pollersOf(in, g), pushLeaseOf(in.Run.Profile)
	return g
}

// groupsFor returns the groups that the traffic of one protocol forms.
func groupsFor(in runInput, of protocol) *groups {
	c := newCluster(in, of)
	g := &groups{
		pace: paceOf(in), bounds: in.Bounds, nodes: c.nodes, numbers: map[string]int{}, homes: map[string]int{},
		scripts: map[string]bool{}, protocol: model.Protocol(in.Run.Protocol), known: map[delivery][]nodeSet{},
		behind: map[place][]span{},
	}
	for number, name := range c.nodes {
		g.numbers[name], g.paces = number, append(g.paces, g.of(name))
	}
	for machine, clients := range in.Run.Clients {
		for _, client := range clients {
			g.homes[client] = max(c.number(machine)-len(c.nodes), 0)
		}
	}
	g.load, _ = in.load()
	g.logsIn = in.scenario().Cluster.Accounts != nil
	for _, s := range g.slowdowns {
		if s.hitsClients {
			g.clientLosses = joined(append(g.clientLosses, span{From: s.From, To: g.latest(s.To, g.lossStaleness())}))
		}
	}
	for _, script := range g.load.Scripted {
		g.scripts[script.Name] = script.Protocol == model.GRPC
	}
	changes := c.changes(in)
	if c.failedEarly {
		g.tolerated = append(g.tolerated, EarlyDiskFault)
	}
	moments := []time.Duration{0}
	for _, change := range changes {
		at := min(max(change.at, 0), never/4)
		moments = append(moments, at, g.latest(at, g.bounds.Converge), g.latest(at, g.bounds.Detect),
			g.latest(at, g.bounds.Elect))
	}
	elections := leaderships(in.Events)
	if len(changes) > 0 {
		for _, event := range elections {
			moments = append(moments, max(event.T, 0), g.latest(max(event.T, 0), g.bounds.Elect))
		}
	}
	slices.Sort(moments)
	ages := newAges(c, g.pace, elections)
	for _, at := range slices.Compact(moments) {
		for ; len(changes) > 0 && changes[0].at <= at; changes = changes[1:] {
			changes[0].apply()
		}
		g.epochs = append(g.epochs, ages.epochAt(at))
	}
	if len(g.epochs) > 1 {
		g.findSources(c, in)
		g.findHorizons()
	}
	return g
}

// at returns the index of the epoch that contains a moment.
func (g *groups) at(moment time.Duration) int {
	return max(sort.Search(len(g.epochs), func(i int) bool { return g.epochs[i].from > moment })-1, 0)
}

// during returns the epochs that a period touches. There is at least one.
func (g *groups) during(period span) []epoch {
	first := g.at(period.From)
	end := first + 1
	for end < len(g.epochs) && g.epochs[end].from <= period.To {
		end++
	}
	return g.epochs[first:end]
}

// always reports whether a condition holds in all epochs of a period.
func (g *groups) always(period span, holds func(*epoch) bool) bool {
	epochs := g.during(period)
	for i := range epochs {
		if !holds(&epochs[i]) {
			return false
		}
	}
	return true
}

// periods returns the maximal periods in which a condition holds, in order. The last may end at never.
func (g *groups) periods(holds func(*epoch) bool) (all []span) {
	for i := range g.epochs {
		if !holds(&g.epochs[i]) {
			continue
		}
		to := never
		if i+1 < len(g.epochs) {
			to = g.epochs[i+1].from
		}
		if n := len(all); n > 0 && all[n-1].To == g.epochs[i].from {
			all[n-1].To = to
		} else {
			all = append(all, span{From: g.epochs[i].from, To: to})
		}
	}
	return all
}

// since returns the moment from which a condition has held without a break. It must hold at the given moment.
func (g *groups) since(moment time.Duration, holds func(*epoch) bool) time.Duration {
	i := g.at(moment)
	for i > 0 && holds(&g.epochs[i-1]) {
		i--
	}
	return g.epochs[i].from
}

// calm reports whether the whole cluster owes everything throughout a period. It then has no fault, except for wrong
// clocks, slow links and a minority of members that are long dead.
func (g *groups) calm(period span) bool {
	return g.always(period, func(e *epoch) bool { return e.calm })
}

// member reports whether the node of a view belonged to the cluster when it answered. A subscriber counts as a member.
func (g *groups) member(v view) bool {
	node, known := g.numbers[v.Node]
	return !known || g.epochs[g.at(v.Answered)].members.has(node)
}

// troubled returns the periods that are not calm, in order.
func (g *groups) troubled() []span { return g.periods(func(e *epoch) bool { return !e.calm }) }

// named returns the names of some nodes.
func (g *groups) named(set nodeSet) (names []string) {
	for node := range set.all() {
		names = append(names, g.nodes[node])
	}
	return names
}

// findSources sets the sources of each started node. It has some if it reaches the same peers without impairment from
// its start to its first answer. Peers that are starting too have nothing to give. Under UnseenChange they count
// once they have loaded.
func (g *groups) findSources(c *cluster, in runInput) {
	var events []run.NodeEvent
	if in.groupsTolerate(UnseenChange) {
		events = in.Events
	}
	ready := make([]time.Duration, len(g.nodes)) // when each node first answered after its last start
	gives := make([]time.Duration, len(g.nodes)) // like ready, or when it has loaded if that is earlier
	for i := range g.epochs {
		e := &g.epochs[i]
		for node := range e.started.all() {
			ready[node] = c.answersAround(g.nodes[node], e.from).To
			gives[node] = min(ready[node], loadedAfter(events, g.nodes[node], e.from))
		}
		for node := range e.started.all() {
			same := func(later *epoch) bool {
				noRestart := later == e || later.started.intersection(e.reach[node]).empty()
				return later.linked[node] == e.reach[node] && later.reach[node] == e.reach[node] &&
					noRestart
			}
			if e.returned.has(node) || ready[node] == never || !g.always(span{From: e.from, To: ready[node]}, same) {
				continue
			}
			for peer := range e.reach[node].all() {
				e.sources[node].set(peer, gives[peer] < e.from)
				if gives[peer] < e.from && e.from <= ready[peer] && !slices.Contains(g.tolerated, UnseenChange) {
					g.tolerated = append(g.tolerated, UnseenChange)
				}
			}
		}
	}
}

// loadedAfter returns when a node next reported that it had loaded a peer's instances, or never.
func loadedAfter(events []run.NodeEvent, node string, moment time.Duration) time.Duration {
	for _, e := range events {
		if e.T >= moment && e.Machine == node && e.Name == run.EventDistroLoaded {
			return e.T
		}
	}
	return never
}

// findHorizons sets the horizons of all epochs. A node keeps the one that it had when it left the majority. A started
// node gets the one of the majority that it joins.
func (g *groups) findHorizons() {
	for i := 1; i < len(g.epochs); i++ {
		before, e := &g.epochs[i-1], &g.epochs[i]
		for node := range g.nodes {
			joins := !e.sources[node].empty() && e.sources[node] == before.majority
			wasCurrent := before.majority.has(node) && !e.forgetful.has(node)
			switch {
			case joins || wasCurrent:
				e.horizons[node] = max(g.replicated(e.from), 0)
			case !e.forgetful.has(node):
				e.horizons[node] = before.horizons[node]
			}
		}
	}
}
