package checker

import "muster/model/run"

// A Nacos node has a port for Raft, and one for its other messages to members. A cut of one of them gives the two
// protocols different groups. So the faults are replayed once for each, and the majority is the one that Raft has.

// protocol is the traffic between nodes for which a cluster replays the faults.
type protocol int

const (
	distro protocol = iota
	raft
)

// cutsPort reports whether a step is a cut that is limited to a port.
func cutsPort(s run.Injection) bool { return s.Port != 0 && s.Skipped == "" }

// hasNacosPorts reports whether a run's nodes use run.RaftPort and run.MembersPort as Nacos does.
func hasNacosPorts(r run.Run) bool {
	name, _ := systemOf(r)
	return name == "" || name == "nacos"
}

// portQuality returns what the cut of a port leaves of a link. Without the members' port Distro is only impaired,
// because nodes still forward requests over HTTP. So is everything else without a port whose use is unknown.
func (c *cluster) portQuality(s run.Injection) quality {
	switch {
	case !c.nacosPorts:
	case s.Port == run.RaftPort && c.protocol == distro, s.Port == run.MembersPort && c.protocol == raft:
		return good
	case s.Port == run.RaftPort:
		return severed
	}
	return impaired
}

// takeMajority replaces what concerns persistent writes by that of Raft's groups, which have the same epochs.
func (g *groups) takeMajority(of *groups) {
	for i := range g.epochs {
		e, other := &g.epochs[i], &of.epochs[i]
		e.quorum, e.majority, e.horizons, e.calm = other.quorum, other.majority, other.horizons, e.calm && other.calm
	}
}

// commits reports whether a node is in the majority, together with each node to which it may forward a write.
func (e *epoch) commits(node int) bool {
	return e.majority.has(node) && e.majority.contains(e.reach[node])
}
