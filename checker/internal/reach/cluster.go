package reach

import (
	"slices"
	"time"

	"muster/checker/internal/history"
	"muster/internal/base/facts"
	"muster/internal/base/verdict"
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
	// machines counts the nodes and the clients' machines.
	machines int
	bounds   history.Bounds
	// operated is set if a user's commands inject the faults.
	operated bool
	// protocol and ports decide what the cut of a port does; see ports.go.
	protocol protocol
	ports    map[int]protocol
	// answers holds the times at which each node answered successfully, in order. committed is when the last
	// persistent registration was acknowledged.
	answers   map[string][]time.Duration
	committed time.Duration
	// reconfigured is when the members last changed.
	reconfigured time.Duration

	members NodeSet
	states  []machineState
	// links holds the faults in force on each link, at [a*machines+b] for a <= b.
	links []linkState
	// blocked counts the cuts in force from one machine to another.
	blocked map[[2]int]int
	// novices are the nodes that have joined, moved or lost their data, and that the others may not count on yet.
	novices NodeSet
	// drained are the nodes that the clients' load balancer gives no new request or connection.
	drained NodeSet
	// scrambled counts the faults in force that disturb only datagrams, and healing the heals in progress.
	scrambled, healing int
	// failsEarly is set if EarlyDiskFault applies, and failedEarly once it has made a change.
	failsEarly, failedEarly bool
	// anyNodeServes is that trait.
	anyNodeServes bool
}

type machineState struct {
	stopped, paused bool
	// removed is set if a store's operator may have removed it. It then stays stopped.
	removed bool
	// unlisted is set while a node that need not have stopped is off the member list. The members ignore it, and it
	// owes nothing.
	unlisted bool
	// lingers is set while a machine that was asked to shut down is too slow to do so at once.
	lingers bool
	// stuck is set while a machine that has started on a faulty disk may not have got past that.
	stuck bool
	// changing counts the steps that are being injected into it.
	changing int
	// starts counts the starts of its program since the run began.
	starts int
	// returned is set if its last start is the end of an observed outage, which may have been a pause or a cut instead.
	returned bool
	// impairments, slowdowns and diskFaults count the faults in force.
	impairments, slowdowns, diskFaults int
}

type linkState struct {
	// unresolved counts the faults of resolvers.
	cuts, impairments, unresolved, resets int
	delay                                 time.Duration
}

func newCluster(in history.Input, of protocol) *cluster {
	c := &cluster{
		numbers: map[string]int{}, blocked: map[[2]int]int{},
		bounds: in.Bounds, operated: in.Run.Options[history.OptionTarget] != "",
		protocol: of, ports: portsOf(in.Traits()), failsEarly: in.Tolerates(verdict.EarlyDiskFault),
		anyNodeServes: in.Traits().AnyNodeServes,
	}
	if len(in.Plan.Strikes) > 0 {
		c.noteAnswers(in.History)
	}
	first := in.FirstMembers()
	names := slices.Concat(first, in.Run.Nodes())
	spare := map[string]bool{} // by the first change of the members that names a node
	for _, s := range slices.Backward(in.Plan.Strikes) {
		if s.Kind.Family() == run.MembershipFamily && s.Kind.Fault().Stays && s.Skipped == "" {
			for i, name := range s.Machines {
				names, spare[name] = append(names, name), joins(s, i)
			}
		}
	}
	for _, name := range names {
		if _, known := c.numbers[name]; !known && len(c.nodes) < maxNodes {
			c.members.Set(len(c.nodes), slices.Contains(first, name) && !spare[name])
			c.numbers[name], c.nodes = len(c.nodes), append(c.nodes, name)
		}
	}
	c.machines = len(c.nodes)
	for _, m := range in.Run.Machines {
		if _, known := c.numbers[m.Name]; !known && m.Role == "workload" && c.machines < 2*maxNodes {
			c.numbers[m.Name], c.machines = c.machines, c.machines+1
		}
	}
	c.machines = max(c.machines, len(c.nodes)+1)
	c.states, c.links = make([]machineState, c.machines), make([]linkState, c.machines*c.machines)
	for node := range c.nodes {
		c.states[node].stopped = !c.members.Has(node)
	}
	return c
}

func (c *cluster) noteAnswers(h model.History) {
	c.answers = map[string][]time.Duration{}
	for i := range h.Records {
		if r := &h.Records[i]; r.Phase == model.OK {
			c.answers[r.Node] = append(c.answers[r.Node], r.T)
			if r.Call == model.Register && !r.Ephemeral {
				c.committed = r.T
			}
		}
	}
}

// answersAround returns a node's last answer before a moment, or 0, and its next one, or never.
func (c *cluster) answersAround(node string, moment time.Duration) facts.Span {
	all, around := c.answers[node], facts.Span{From: 0, To: facts.Never}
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

func (c *cluster) link(a, b int) *linkState { return &c.links[min(a, b)*c.machines+max(a, b)] }

// quality returns the present state of a link. That of a machine with itself is the state of the machine.
func (c *cluster) quality(a, b int) quality {
	if c.link(a, b).unresolved > 0 {
		return max(c.established(a, b), impaired)
	}
	return c.established(a, b)
}

// leaks reports whether a link between running machines is cut in one direction only. A connection that is already
// open may then deliver in the other, so that a lost peer seems to be back.
func (c *cluster) leaks(a, b int) bool {
	return (c.blocked[[2]int{a, b}] == 0) != (c.blocked[[2]int{b, a}] == 0) &&
		c.quality(a, a) != severed && c.quality(b, b) != severed
}

// established is like quality for the connections that are already open.
func (c *cluster) established(a, b int) quality {
	link, q := c.link(a, b), good
	switch {
	case link.cuts > 0 && c.healing == 0:
		return severed
	case link.cuts > 0 || link.impairments > 0 || link.delay > facts.MaxDelay(c.bounds.Sync):
		q = impaired
	}
	for _, m := range []machineState{c.states[a], c.states[b]} {
		exited := m.stopped && !m.lingers
		down := m.paused || exited
		stuckOnDisk := m.stuck && m.diskFaults > 0
		switch {
		case m.changing == 0 && down:
			return severed
		case m.unlisted && a != b && max(a, b) < len(c.nodes):
			return severed
		case m.changing > 0 || m.impairments > 0 || m.lingers || m.unlisted || stuckOnDisk:
			q = impaired
		}
	}
	return q
}
