package generate

import (
	"fmt"

	"muster/scenarios"
)

type roles = []scenarios.Role

// target draws the roles of one fault.
type target struct {
	*draft
	// settled is set if all nodes should be running, with a leader.
	settled bool
	// last is set if no further fault follows.
	last bool
}

// members returns how many of the first members are still in the cluster.
func (t target) members() int {
	if t.shrunk {
		return t.Cluster.Nodes - 1
	}
	return t.Cluster.Nodes
}

// leaver returns a member to remove. If faults follow, it has the highest number, so that they can avoid it.
func (t target) leaver() scenarios.Role {
	if t.last {
		return t.one()
	}
	return scenarios.Node(t.Cluster.Nodes)
}

// node returns a member by its number.
func (t target) node() scenarios.Role { return scenarios.Node(t.between(1, t.members())) }

// one returns any role that names one node.
func (t target) one() scenarios.Role {
	if !t.settled {
		return t.node()
	}
	choices := roles{t.node(), t.node(), scenarios.Any, scenarios.Leader, scenarios.Leader}
	if t.members() > 1 {
		choices = append(choices, scenarios.Follower, scenarios.Follower)
	}
	if clients := t.Load.EphemeralClients; clients > 0 {
		choices = append(choices, scenarios.NodeOf(fmt.Sprintf("e%d", t.between(1, clients))),
			scenarios.ResponsibleFor("10.1.0.1:8080"))
	}
	return pick(t.dice, choices...)
}

// numbered returns count different members.
func (t target) numbered(count int) (chosen roles) {
	for _, i := range t.random.Perm(t.members())[:count] {
		chosen = append(chosen, scenarios.Node(i+1))
	}
	return chosen
}

// part returns some nodes, but not all unless there is only one. minority reports whether the rest is a majority.
func (t target) part() (chosen roles, minority bool) {
	chosen = roles{t.one()}
	if t.members() > 2 && t.chance(0.3) {
		chosen = t.numbered(t.between(2, t.members()-1))
	}
	return chosen, 2*len(chosen) < t.members()
}

// some is like part, but may return all nodes.
func (t target) some() (chosen roles, minority bool) {
	if t.chance(0.15) {
		return roles{scenarios.All}, false
	}
	return t.part()
}

// links returns two sides. minority reports whether a majority of the nodes keeps its links, and those to the clients.
func (t target) links() (sides [][]scenarios.Role, minority bool) {
	switch {
	case t.members() == 1 || t.chance(0.15):
		chosen, minority := t.some()
		return scenarios.Between(roles{scenarios.Clients}, chosen), minority
	case t.chance(0.25):
		pair := t.numbered(2)
		return scenarios.Between(pair[:1], pair[1:]), t.members() > 2
	}
	chosen, minority := t.part()
	return scenarios.Between(chosen, roles{scenarios.Others}), minority
}
