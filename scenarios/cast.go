package scenarios

import (
	"maps"
	"slices"

	"muster/model/run"
)

// What a machine is, in run.json.
const (
	roleNode     = "node"
	roleWorkload = "workload"
)

// cast knows which machine plays which role now, from what the nodes have logged and what strikes have done to them.
type cast struct {
	seeding   seeding
	nodes     []string
	workloads []string
	// beside is which node's clients a workload has, if each node's have a machine of their own.
	beside map[string]string
	// names of nodes by their present address, as nodes speak of each other.
	names map[string]string
	// leader is the node that leads in the highest term heard of, "" if that term has none.
	leader string
	term   float64
	// suffering are the strikes in force, oldest first.
	suffering []Strike
}

func newCast(nodes []string, seeding seeding) *cast {
	return &cast{seeding: seeding, nodes: slices.Clone(nodes), names: map[string]string{}, beside: map[string]string{}}
}

// clone returns a cast of the same past, whose choices come from elsewhere.
func (c *cast) clone(seeding seeding) *cast {
	other := *c
	other.seeding = seeding
	other.nodes, other.workloads = slices.Clone(c.nodes), slices.Clone(c.workloads)
	other.names, other.suffering, other.beside = maps.Clone(c.names), slices.Clone(c.suffering), maps.Clone(c.beside)
	return &other
}

// machines takes in which machine is what.
func (c *cast) machines(machines []run.Machine) {
	for _, machine := range machines {
		switch machine.Role {
		case roleNode:
			c.names[machine.Address] = machine.Name
		case roleWorkload:
			c.workloads = append(c.workloads, machine.Name)
			if machine.Beside != "" {
				c.beside[machine.Name] = machine.Beside
			}
		}
	}
}

// members returns the nodes of the cluster now: those that it began with, those that were added since, and not those
// that were removed.
func (c *cast) members() []string {
	members := c.nodes
	for _, strike := range c.suffering {
		comes, goes := strike.Change()
		members = appendNew(without(members, goes), comes...)
	}
	return members
}

// logged takes in what a node said of itself. A later term outranks an earlier one: a leader that was cut off goes on
// saying that it leads, long after the others have elected another.
func (c *cast) logged(event run.NodeEvent) {
	if event.Name == run.EventNodeStart {
		c.moved(event.Machine, event.Text("node"))
	}
	term := event.Number("term")
	if term < c.term {
		return
	}
	switch event.Name {
	case run.EventRaftState:
		switch {
		case event.Text("state") == "leader":
			c.leader, c.term = event.Machine, term
		case c.leader == event.Machine:
			c.leader, c.term = "", term
		}
	case run.EventRaftLeader:
		if leader, known := c.names[event.Text("leader")]; known {
			c.leader, c.term = leader, term
		}
	}
}

// moved takes in under which address a node runs, as it says itself.
func (c *cast) moved(node, address string) {
	if address == "" || c.names[address] == node {
		return
	}
	maps.DeleteFunc(c.names, func(_, name string) bool { return name == node })
	c.names[address] = node
}

// down reports whether a node does not run now, because it was crashed, killed or paused.
func (c *cast) down(node string) bool {
	for _, strike := range c.suffering {
		if strike.Kind.Fault().Stops && slices.Contains(strike.Machines, node) {
			return true
		}
	}
	return false
}

// fell takes in that a node's program ended by itself. It reports whether that was to be expected: nodes end rather
// than go on with a disk that lost or garbled what they wrote. Such a node counts as killed by its disk, so that a
// later restart starts it again.
func (c *cast) fell(node string) bool {
	for _, strike := range c.suffering {
		if strike.Kind.Fault().Fells && slices.Contains(strike.Machines, node) {
			c.suffering = append(c.suffering, Strike{Kind: run.KindKill, Machines: []string{node}})
			return true
		}
	}
	return false
}

// mayEnd reports whether a node's program was asked to end, for a while or for good.
func (c *cast) mayEnd(node string) bool {
	return !slices.Contains(c.workloads, node) && !slices.Contains(c.members(), node) ||
		slices.ContainsFunc(c.suffering, func(s Strike) bool {
			return s.Kind == run.KindTerminate && slices.Contains(s.Machines, node)
		})
}

// struck takes in what was done to the machines.
func (c *cast) struck(strike Strike) {
	// Rot and changes of the cluster are over once they have struck, but what is rotten, or a member, stays so.
	if strike.Kind.Lasts() || strike.Kind.Fault().Stays {
		c.suffering = append(c.suffering, strike)
	}
	undoes := strike.Kind.Undoes()
	for i, s := range c.suffering {
		if slices.Contains(undoes, s.Kind) {
			c.suffering[i].Machines = without(s.Machines, strike.Machines)
		}
	}
	c.suffering = slices.DeleteFunc(c.suffering, func(s Strike) bool {
		return slices.Contains(strike.Undone, s.Number) || s.Number == 0 && len(s.Machines) == 0
	})
}
