package reach

import (
	"maps"
	"slices"

	"muster/model/run"
)

// A node may have a port for Raft, and one for its other messages to members. A cut of one of them gives the
// protocols different groups. So the faults are replayed once for each, and the majority is the one that Raft has.

// protocol is the traffic between nodes for which a cluster replays the faults.
type protocol int

const (
	distro protocol = iota
	raft
	forwarding // of clients' requests, over HTTP
)

// CutsPort reports whether a step is a cut that is limited to a port, to UDP, or to the connections of one side.
func CutsPort(s run.Injection) bool { return s.Partial() && s.Skipped == "" }

// portsOf returns the protocols of the ports whose use is known.
func portsOf(t run.Traits) map[int]protocol {
	ports := map[int]protocol{t.RaftPort: raft, t.MembersPort: distro}
	delete(ports, 0)
	return ports
}

// onlyPushes reports whether UDP is known to carry nothing but the pushes to subscribers.
func (c *cluster) onlyPushes() bool {
	return slices.Contains(slices.Collect(maps.Values(c.ports)), distro)
}

// reachesClients reports whether a cut blocks what is sent to or from a machine of the clients.
func (c *cluster) reachesClients(s run.Injection) bool {
	for from, all := range s.Links {
		if slices.ContainsFunc(all, func(to string) bool { return max(c.number(from), c.number(to)) >= len(c.nodes) }) {
			return true
		}
	}
	return false
}

// portQuality returns what the cut of a port leaves of a link.
func (c *cluster) portQuality(s run.Injection) quality {
	switch cut, known := c.ports[s.Port]; {
	case !known || s.UDP:
		return impaired
	case cut != c.protocol:
		return good
	case s.HalfOpen:
		return impaired
	}
	return severed
}

// takeForwarding adds the links over which requests can be forwarded, from groups with the same epochs.
func (g *Groups) takeForwarding(of *Groups) {
	for i := range g.Epochs {
		g.Epochs[i].forwardTargets = of.Epochs[i].PossiblePeers
	}
}

// ForwardsTo returns the nodes to which a node may forward a write. Until it has noticed a cut of the members' port,
// that includes nodes outside its group.
func (e *Epoch) ForwardsTo(node int) NodeSet {
	if e.forwardTargets == nil || e.StableNodes.Has(node) {
		return e.PossiblePeers[node]
	}
	return e.forwardTargets[node]
}

// ForwardedFrom returns the nodes to which any of some nodes may forward a write.
func (e *Epoch) ForwardedFrom(nodes NodeSet) (all NodeSet) {
	for node := range nodes.All() {
		all = all.Union(e.ForwardsTo(node))
	}
	return all
}

// IsUndivided reports whether the nodes of the majority are also in one group for Distro.
func (e *Epoch) IsUndivided() bool {
	for node := range e.Majority.All() {
		if !e.PossiblePeers[node].Contains(e.Majority) {
			return false
		}
	}
	return true
}

// takeMajority replaces what concerns persistent writes by that of Raft's groups, which have the same epochs.
func (g *Groups) takeMajority(of *Groups) {
	for i := range g.Epochs {
		e := &g.Epochs[i]
		other := &of.Epochs[i]
		e.Consensus = other.Consensus
		e.IsCalm = e.IsCalm && other.IsCalm
	}
	g.VoterChanges = of.VoterChanges
}

// Commits reports whether a node is in the majority, together with each node to which it may forward a write.
func (e *Epoch) Commits(node int) bool {
	return e.Majority.Has(node) && e.Majority.Contains(e.ForwardsTo(node))
}
