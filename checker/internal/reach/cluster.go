package reach

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// quality is the state of the link between two machines. TCP needs both directions, so a link is as bad as its worse
// direction.
type quality int

const (
	// good links deliver, in the time that pace allows.
	good quality = iota
	// impaired links may or may not deliver. So may the links of a machine that is starved or has a defect switched on.
	impaired
	// severed links deliver nothing. Neither do the links of a machine that is stopped or paused.
	severed
)

// cluster holds the state of machines and links while the faults of a run are replayed; see cluster_changes.go.
// Machines are numbered: the nodes first, and then the clients' machines.
type cluster struct {
	nodes   []string
	numbers map[string]int
	// machineCount counts the nodes and the clients' machines.
	machineCount int
	bounds       history.Bounds
	// hasExternalFaults is set if a user's commands inject the faults.
	hasExternalFaults bool
	// protocol and ports decide what the cut of a port does; see ports.go.
	protocol protocol
	ports    map[int]protocol
	// answerTimes holds the times at which each node answered successfully, in order. lastCommitAt is when the last
	// persistent registration was acknowledged.
	answerTimes  map[string][]time.Duration
	lastCommitAt time.Duration
	// reconfiguredAt is when the members last changed.
	reconfiguredAt time.Duration

	members NodeSet
	states  []machineState
	// links holds the faults in force on each link, at [a*machines+b] for a <= b.
	links []linkState
	// directedCuts counts the cuts in force from one machine to another.
	directedCuts map[[2]int]int
	// newcomers are the nodes that have joined, moved or lost their data, and that the others may not count on yet.
	newcomers NodeSet
	// drainedNodes are the nodes that the clients' load balancer gives no new request or connection.
	drainedNodes NodeSet
	// datagramFaultCount counts the faults in force that disturb only datagrams, and healsInProgress the heals in
	// progress.
	datagramFaultCount, healsInProgress int
	// allowsEarlyDiskFault is set if EarlyDiskFault applies, and hadEarlyDiskFault once it has made a change.
	allowsEarlyDiskFault, hadEarlyDiskFault bool
	// anyNodeServes and takesDetours are those traits.
	anyNodeServes, takesDetours bool
}

type machineState struct {
	isStopped, isPaused bool
	// mayBeRemoved is set if a store's operator may have removed it. It then stays stopped.
	mayBeRemoved bool
	// isUnlisted is set while a node that need not have stopped is off the member list. The members ignore it, and it
	// is required to do nothing.
	isUnlisted bool
	// isShuttingDown is set while a machine that was asked to shut down is too slow to do so at once.
	isShuttingDown bool
	// isStuckOnDisk is set while a machine that has started on a faulty disk may not have got past that.
	isStuckOnDisk bool
	// stepsInProgress counts the steps that are being injected into it.
	stepsInProgress int
	// starts counts the starts of its program since the run began.
	starts int
	// isBackFromOutage is set if its last start is the end of an observed outage, which may have been a pause or a cut
	// instead.
	isBackFromOutage bool
	// impairments, slowdowns and diskFaults count the faults in force.
	impairments, slowdowns, diskFaults int
}

type linkState struct {
	// cuts, impairments and resolverFaults count the faults in force, and resets all resets so far.
	cuts, impairments, resolverFaults, resets int
	delay                                     time.Duration
}

func newCluster(in history.Input, of protocol) *cluster {
	c := &cluster{
		numbers: map[string]int{}, directedCuts: map[[2]int]int{},
		bounds: in.Bounds, hasExternalFaults: in.Run.Options[run.OptionTarget] != "",
		protocol: of, ports: portsOf(in.Traits()), allowsEarlyDiskFault: in.Tolerates(verdict.EarlyDiskFault),
		anyNodeServes: in.Traits().AnyNodeServes, takesDetours: in.Traits().TakesDetours,
	}
	if len(in.Plan.Injections) > 0 {
		c.noteAnswers(in.History)
	}
	first := in.FirstMembers()
	names := slices.Concat(first, in.Run.Nodes())
	spare := map[string]bool{} // by the first change of the members that names a node
	for _, s := range slices.Backward(in.Plan.Injections) {
		if s.Kind.Has(run.ChangesMembers) && s.Skipped == "" {
			for i, name := range s.Machines {
				names = append(names, name)
				spare[name] = s.Lists(i)
			}
		}
	}
	for _, name := range names {
		if _, known := c.numbers[name]; !known && len(c.nodes) < maxNodes {
			c.members.Set(len(c.nodes), slices.Contains(first, name) && !spare[name])
			c.numbers[name] = len(c.nodes)
			c.nodes = append(c.nodes, name)
		}
	}
	c.machineCount = len(c.nodes)
	for _, m := range in.Run.Machines {
		if _, known := c.numbers[m.Name]; !known && m.Role == "workload" && c.machineCount < 2*maxNodes {
			c.numbers[m.Name] = c.machineCount
			c.machineCount = c.machineCount + 1
		}
	}
	c.machineCount = max(c.machineCount, len(c.nodes)+1)
	c.states = make([]machineState, c.machineCount)
	c.links = make([]linkState, c.machineCount*c.machineCount)
	for node := range c.nodes {
		c.states[node].isStopped = !c.members.Has(node)
	}
	return c
}

func (c *cluster) noteAnswers(h model.History) {
	c.answerTimes = map[string][]time.Duration{}
	for i := range h.Records {
		if r := &h.Records[i]; r.Phase == model.OK {
			c.answerTimes[r.Node] = append(c.answerTimes[r.Node], r.T)
			if r.Call == model.Register && !r.Ephemeral {
				c.lastCommitAt = r.T
			}
		}
	}
}

// answersAround returns a node's last answer before a moment, or 0, and its next one, or never.
func (c *cluster) answersAround(node string, moment time.Duration) facts.Span {
	all := c.answerTimes[node]
	around := facts.Span{From: 0, To: facts.Never}
	next, _ := slices.BinarySearch(all, moment)
	if next > 0 {
		around.From = all[next-1]
	}
	if next < len(all) {
		around.To = all[next]
	}
	return around
}

// number returns the number of a machine. An unknown name stands for the first machine of the clients.
func (c *cluster) number(name string) int {
	if number, known := c.numbers[name]; known {
		return number
	}
	return len(c.nodes)
}

func (c *cluster) link(a, b int) *linkState { return &c.links[min(a, b)*c.machineCount+max(a, b)] }

// quality returns the present state of a link. That of a machine with itself is the state of the machine.
func (c *cluster) quality(a, b int) quality {
	if c.link(a, b).resolverFaults > 0 {
		return max(c.connectionQuality(a, b), impaired)
	}
	return c.connectionQuality(a, b)
}

// isCutOneWay reports whether a link between running machines is cut in one direction only. A connection that is
// already open may then deliver in the other, so that a lost peer seems to be back.
func (c *cluster) isCutOneWay(a, b int) bool {
	return (c.directedCuts[[2]int{a, b}] == 0) != (c.directedCuts[[2]int{b, a}] == 0) &&
		c.quality(a, a) != severed && c.quality(b, b) != severed
}

// connectionQuality is like quality for the connections that are already open.
func (c *cluster) connectionQuality(a, b int) quality {
	link := c.link(a, b)
	q := good
	switch {
	case link.cuts > 0 && c.healsInProgress == 0:
		return severed
	case link.cuts > 0 || link.impairments > 0 || link.delay > facts.MaxDelay(c.bounds.Sync):
		q = impaired
	}
	for _, m := range []machineState{c.states[a], c.states[b]} {
		exited := m.isStopped && !m.isShuttingDown
		down := m.isPaused || exited
		stuckOnDisk := m.isStuckOnDisk && m.diskFaults > 0
		switch {
		case m.stepsInProgress == 0 && down:
			return severed
		case m.isUnlisted && a != b && max(a, b) < len(c.nodes):
			return severed
		case m.stepsInProgress > 0 || m.impairments > 0 || m.isShuttingDown || m.isUnlisted || stuckOnDisk:
			q = impaired
		}
	}
	return q
}
