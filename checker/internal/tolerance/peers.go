package tolerance

import (
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/reach"
	"muster/model"
)

// listsWithoutPeers returns the rule for all lists, or none if the run cannot need it. One slow link reaches all nodes:
// a node that gives up on a peer takes over its instances, and the others apply that node's removals.
//
//	a delay of 1 s      |=========|<- Converge ->|
//	may be out of date  |========================|
func listsWithoutPeers(in history.Input) []rule[facts.View] {
	p := peerTimeoutsOf(in)
	if len(p.slowPeriods)+len(p.lostPeriods)+len(p.suspicions) == 0 {
		return nil
	}
	when := "messages between the nodes time out, or its node has just started while a link has a delay of 500 ms"
	return []rule[facts.View]{{when, func(v facts.View) bool {
		lately := facts.Span{From: p.Earliest(v.Asked, p.Bounds.Converge), To: v.Answered}
		timedOut := len(v.During().Among(p.lostPeriods))+len(v.During().Among(p.suspicions)) > 0
		return timedOut || slices.ContainsFunc(p.During(lately), func(e reach.Epoch) bool {
			return e.From >= lately.From && !e.StartedNodes.Intersection(p.Origins(v)).Empty() &&
				len(facts.Span{From: e.From, To: e.From}.Among(p.slowPeriods)) > 0
		})
	}}}
}

// ofCommits returns the rule for what a leader must commit, or none if the run cannot need it. during returns the
// period of a wrong list or a request, and whether it depends on a commit.
func ofCommits[W any](p peerTimeouts, during func(W) (facts.Span, bool)) []rule[W] {
	if len(p.slowElections) == 0 {
		return nil
	}
	return []rule[W]{{"it needs a leader, and slow links or disks hold up the election", func(w W) bool {
		period, commits := during(w)
		return commits && len(period.Among(p.slowElections)) > 0
	}}}
}

// listsWithoutLeader lets a list of persistent instances be out of date during a slow election.
//
//	slow links or disks  |==========================|
//	an election              |========|<- Sync ->|
//	may be out of date       |===================|
func listsWithoutLeader(in history.Input) []rule[facts.View] {
	return ofCommits(peerTimeoutsOf(in), func(v facts.View) (facts.Span, bool) { return v.During(), true })
}

// uncommittedWrites lets a list lack persistent writes and overrides during a slow election.
func uncommittedWrites(in history.Input) (all []Widening) {
	for _, r := range listsWithoutLeader(in) {
		all = append(all, Widening{r.when, func(c *allowed.Check, s *allowed.States) {
			if r.applies(c.List.View) {
				c.Undo(s, func(facts.Action) bool { return !c.Instance.IsEphemeral })
				c.AddPastOverrides(s)
			}
		}})
	}
	return all
}

// uncommittedOverrides lets nodes disagree on the overrides of an ephemeral instance during a slow election.
func uncommittedOverrides(in history.Input) []rule[Disagreement] {
	p := peerTimeoutsOf(in)
	return ofCommits(p, func(d Disagreement) (facts.Span, bool) {
		return d.Span, allowed.Of(in).DependsOnCommits(d.ID) && d.briefWithout(p.slowElections)
	})
}

// stalledReplication lets nodes disagree on a persistent instance while nothing can be committed.
func stalledReplication(in history.Input) []rule[Disagreement] {
	p := peerTimeoutsOf(in)
	stalled := facts.Joined(slices.Concat(p.lostPeriods, p.slowElections))
	if len(stalled) == 0 {
		return nil
	}
	return []rule[Disagreement]{
		{"nothing can be committed", func(d Disagreement) bool { return d.briefWithout(stalled) }},
	}
}

// dependsOnLeader returns a function that reports whether a request needs a leader, for its data or for the accounts.
func dependsOnLeader(in history.Input) func(*model.Operation) bool {
	awaiting := awaitingAccounts(in)
	return func(o *model.Operation) bool { return history.MayNeedLeader(o) || !awaiting(o).Empty() }
}

// requestsWithoutPeers lets requests fail while the messages that they need time out.
func requestsWithoutPeers(in history.Input) []rule[*model.Operation] {
	p := peerTimeoutsOf(in)
	took := func(o *model.Operation) facts.Span {
		return facts.Span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)}
	}
	led := dependsOnLeader(in)
	rules := ofCommits(p, func(o *model.Operation) (facts.Span, bool) { return took(o), led(o) })
	if len(p.lostPeriods) > 0 {
		rules = append(rules, rule[*model.Operation]{"it needs other nodes, whose messages time out",
			func(o *model.Operation) bool {
				needsPeer := led(o) || o.Invoked.Instance != nil
				return needsPeer && len(took(o).Among(p.lostPeriods)) > 0
			}})
	}
	if len(p.slowForwarding) > 0 {
		// The round trips double if a write goes by way of the responsible node, or a connection needs a handshake.
		rules = append(rules, rule[*model.Operation]{
			"it needs the leader, and forwarding or a handshake over a slow link takes too long",
			func(o *model.Operation) bool {
				forwarded := o.Invoked.Instance != nil && !p.UsesConnection(o.Invoked.Client)
				timedOut := forwarded && took(o).Length() >= forwardLimit && len(took(o).Among(p.slowForwarding)) > 0
				doubled := forwarded || p.HasAccounts
				failedSooner := doubled && len(took(o).Among(p.slowPeriods)) > 0
				tooSlow := timedOut || failedSooner
				return history.MayNeedLeader(o) && tooSlow
			}})
	}
	return rules
}
