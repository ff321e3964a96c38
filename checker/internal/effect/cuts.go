package effect

import (
	"fmt"
	"slices"
	"time"

	"muster/checker/internal/history"
	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model/run"
)

// cut is the network that a fault should have left.
type cut struct {
	run.Injection
	nodes []string
	// leader is the only node that has led meanwhile, or "" if the nodes' roles have changed or are not known.
	leader string
}

// examineCut follows the writes that clients made during a cut. One that a node lists beyond the cut refutes it.
// Several that a node at the far end of a link never lists confirm it.
func examineCut(in history.Input, s run.Injection, during facts.Span) finding {
	if s.Period != 0 || s.Partial() { // some packets are meant to pass
		return finding{}
	}
	c := cut{Injection: s, nodes: in.Run.Nodes()}
	if !in.Traits().ReadsAnyReplica { // otherwise a node may get its lists from a follower
		c.leader = steadyLeader(in, facts.Span{From: s.At, To: during.To})
	}
	all := newVersions(in, during)
	for _, v := range all {
		for _, seen := range v.sightings {
			if origins := v.originsBy(seen.at); c.separates(origins, seen.node, v.isPersistent) {
				return finding{refutation: fmt.Sprintf("a write that was sent only to %s at %s crossed the cut: %s "+
					"listed it at %s", words.ListOf(origins), words.Tenths(v.sent), seen.node, words.Tenths(seen.at))}
			}
		}
	}
	overdue := during.To - in.Bounds.Sync // a later write may just be on its way
	for _, from := range c.nodes {
		for _, to := range c.Links[from] {
			withheld := max(withheldFrom(all, from, to, overdue, true), withheldFrom(all, from, to, overdue, false))
			if withheld >= minWithheld && slices.Contains(c.nodes, to) && !isStopped(in, to, during) {
				const text = "%s listed none of %d writes that were sent to %s and listed there"
				return finding{confirmation: fmt.Sprintf(text, to, withheld, from)}
			}
		}
	}
	return finding{}
}

// separates reports whether the cut leaves no way for a write from any of its origins to a node.
func (c cut) separates(origins []string, to string, isPersistent bool) bool {
	return !slices.ContainsFunc(origins, func(origin string) bool {
		if origin == to || !slices.Contains(c.nodes, origin) {
			return true
		}
		// Consensus has no detours: a write goes to the leader, and from there to each follower.
		throughLeader := isPersistent && c.leader != ""
		if throughLeader && (c.blocks(origin, c.leader) || c.blocks(c.leader, to)) {
			return false
		}
		return slices.Contains(c.reachable(origin), to)
	})
}

func (c cut) blocks(from, to string) bool { return slices.Contains(c.Links[from], to) }

// reachable returns the nodes to which a node can send, even through others.
func (c cut) reachable(from string) []string {
	found := []string{from}
	for i := 0; i < len(found); i++ {
		for _, to := range c.nodes {
			if !c.blocks(found[i], to) && !slices.Contains(found, to) {
				found = append(found, to)
			}
		}
	}
	return found
}

// steadyLeader returns the node that led when a period began, if no node reported another role or term within it.
func steadyLeader(in history.Input, period facts.Span) string {
	leads := map[string]bool{}
	for _, e := range in.Events {
		switch {
		case e.Name != run.EventRaftState || e.T > period.To:
		case e.T >= period.From:
			return ""
		default:
			leads[e.Machine] = history.Leads(e)
		}
	}
	leaders := slices.DeleteFunc(in.Run.Nodes(), func(node string) bool { return !leads[node] })
	if len(leaders) != 1 {
		return ""
	}
	return leaders[0]
}

// minWithheld is how many writes a node must lack. It may miss one or two that were soon overwritten.
const minWithheld = 3

// withheldFrom counts the writes of one kind that were sent to a node, and listed there by a time. It returns 0 if
// the other node has listed any write of that kind and origin.
func withheldFrom(all []*version, from, to string, by time.Duration, isPersistent bool) (count int) {
	for _, v := range all {
		if v.isPersistent != isPersistent || !slices.Equal(v.originsBy(facts.Never), []string{from}) {
			continue
		}
		if v.wasListed(to, facts.Never) {
			return 0
		}
		if v.wasListed(from, by) {
			count++
		}
	}
	return count
}

// isStopped reports whether another fault has stopped a node at some time of a period.
func isStopped(in history.Input, node string, period facts.Span) bool {
	return slices.ContainsFunc(in.Plan.Strikes, func(s run.Injection) bool {
		stops := s.Kind.Fault().Stops && s.Skipped == "" && slices.Contains(s.Machines, node)
		return stops && facts.InForce(s).Overlaps(period)
	})
}
