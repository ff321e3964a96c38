package exercise

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model/run"
	"muster/model/words"
)

// cut is the network that a fault should have left.
type cut struct {
	run.Injection
	nodes []string
	// leader is the only node that has led meanwhile, or "" if the nodes' roles have changed or are not known.
	leader string
}

// examineCut follows the writes that clients made during a cut. Several that a node at the far end of a link does not
// list confirm it. One that a node lists beyond the cut ends it, or refutes it if nothing has confirmed it by then.
func examineCut(in history.Input, s run.Injection, during period) finding {
	sinceStart := facts.Span{From: s.At, To: during.To}
	elects := func(within facts.Span) bool { return hasElection(in, within) }
	switch {
	case s.Period != 0 && slices.ContainsFunc(sinceStart.Without(otherFaults(in, s)), elects):
		return finding{confirmation: "a node's role or term changed"} // writes are meant to pass
	case s.Period != 0 || s.Partial():
		return finding{}
	}
	c := cut{Injection: s, nodes: in.Run.Nodes()}
	if !in.Traits().ReadsAnyReplica && !elects(sinceStart) { // a node may get its lists from a follower
		c.leader = leaderAt(in, s.At)
	}
	all := newVersions(in, during.Span)
	crossed, seen := c.firstCrossing(all)
	held := facts.Span{From: during.From - during.grace, To: during.To} // a short cut needs the writes of its grace
	if crossed != nil {
		held.To = seen.at
	}
	confirmation := cmp.Or(c.confirmation(in, all, held), c.confirmation(in, newVersions(in, held), held))
	if crossed == nil {
		return finding{confirmation: confirmation}
	}
	origins := words.ListOf(crossed.originsBy(seen.at))
	if confirmation == "" {
		return finding{refutation: fmt.Sprintf("a write that was sent only to %s at %s crossed the cut: %s listed it "+
			"at %s", origins, words.Tenths(crossed.sent), seen.node, words.Tenths(seen.at))}
	}
	return finding{
		confirmation: confirmation, endedAt: seen.at,
		shortfall: during.shortfall(fmt.Sprintf("a write crossed the cut from %s to %s", origins, seen.node), seen.at),
		isErratic: true, // other links may still be cut
	}
}

// firstCrossing returns the version that a node was first to list beyond the cut, or nil.
func (c cut) firstCrossing(all []*version) (crossed *version, first contact) {
	for _, v := range all {
		for _, seen := range v.sightings {
			isEarlier := crossed == nil || seen.at < first.at
			if isEarlier && c.separates(v.originsBy(seen.at), seen.node, v.isPersistent) {
				crossed = v
				first = seen
			}
		}
	}
	return crossed, first
}

// confirmation names the writes that a link has withheld until the end of a period, or returns "".
func (c cut) confirmation(in history.Input, all []*version, held facts.Span) string {
	overdue := facts.Span{From: held.To - in.Bounds.Sync, To: held.To} // a later write may just be on its way
	for _, from := range c.nodes {
		for _, to := range c.Links[from] {
			withheld := max(withheldFrom(all, from, to, overdue, true), withheldFrom(all, from, to, overdue, false))
			if withheld >= minWithheld && slices.Contains(c.nodes, to) && !isStopped(in, to, held) {
				return fmt.Sprintf("%s listed none of %d writes that were sent to %s and listed there", to, withheld,
					from)
			}
		}
	}
	return ""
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

// otherFaults returns the periods in which faults other than one, or the elections after them, may change a role.
func otherFaults(in history.Input, own run.Injection) (all []facts.Span) {
	for _, s := range in.Plan.Injections {
		if isOwn := s.At == own.At && s.Text == own.Text; !isOwn && s.Skipped == "" && s.Harms() {
			all = append(all, facts.Span{From: s.At, To: min(facts.InForce(s).To, in.End()) + in.Bounds.Sync})
		}
	}
	return facts.Joined(all)
}

// hasElection reports whether a node reported another role or term within a period.
func hasElection(in history.Input, within facts.Span) bool {
	return slices.ContainsFunc(in.Events, func(e run.NodeEvent) bool {
		return e.Name == run.EventRaftState && within.From <= e.T && e.T <= within.To
	})
}

// leaderAt returns the only node that led just before a time, or "".
func leaderAt(in history.Input, at time.Duration) string {
	leads := map[string]bool{}
	for _, e := range in.Events {
		if e.Name == run.EventRaftState && e.T < at {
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

// withheldFrom counts the writes of one kind that were sent to a node, and listed there before a period. It returns 0
// if the other node has listed any write of that kind and origin before the period's end.
func withheldFrom(all []*version, from, to string, overdue facts.Span, isPersistent bool) (count int) {
	for _, v := range all {
		if v.isPersistent != isPersistent || !slices.Equal(v.originsBy(facts.Never), []string{from}) {
			continue
		}
		if v.wasListed(to, overdue.To) {
			return 0
		}
		if v.wasListed(from, overdue.From) {
			count++
		}
	}
	return count
}

// isStopped reports whether another fault has stopped a node at some time of a period.
func isStopped(in history.Input, node string, within facts.Span) bool {
	return slices.ContainsFunc(in.Plan.Injections, func(s run.Injection) bool {
		stops := s.Kind.Stops() && s.Skipped == "" && slices.Contains(s.Machines, node)
		return stops && facts.InForce(s).Overlaps(within)
	})
}
