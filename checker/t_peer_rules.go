package checker

import (
	"slices"

	"muster/model"
)

// listsWithoutPeers returns the rule for all lists, or none if the run cannot need it.
func listsWithoutPeers(in runInput) []rule[view] {
	p := peerTimeoutsOf(in)
	if len(p.slow)+len(p.lost)+len(p.suspected) == 0 {
		return nil
	}
	when := "messages between the nodes time out, or its node has just started while a link has a delay of 500 ms"
	return []rule[view]{{when, func(v view) bool {
		lately := span{From: p.earliest(v.Asked, p.bounds.Converge), To: v.Answered}
		timedOut := len(v.During().Among(p.lost))+len(v.During().Among(p.suspected)) > 0
		return timedOut || slices.ContainsFunc(p.during(lately), func(e epoch) bool {
			return e.from >= lately.From && !e.started.intersection(p.origins(v)).empty() &&
				len(span{From: e.from, To: e.from}.Among(p.slow)) > 0
		})
	}}}
}

// ofCommits returns the rule for what a leader must commit, or none if the run cannot need it. during returns the
// period of a wrong list or a request, and whether it depends on a commit.
func ofCommits[W any](p peerTimeouts, during func(W) (span, bool)) []rule[W] {
	if len(p.electing) == 0 {
		return nil
	}
	return []rule[W]{{"it needs a leader, and slow links or disks hold up the election", func(w W) bool {
		period, commits := during(w)
		return commits && len(period.Among(p.electing)) > 0
	}}}
}

// listsWithoutLeader lets a list of persistent instances be out of date during a slow election.
func listsWithoutLeader(in runInput) []rule[view] {
	return ofCommits(peerTimeoutsOf(in), func(v view) (span, bool) { return v.During(), true })
}

// uncommittedWrites lets a list lack persistent writes and overrides during a slow election.
func uncommittedWrites(in runInput) (all []widening) {
	for _, r := range listsWithoutLeader(in) {
		all = append(all, widening{r.when, func(c *check, s *states) {
			if r.applies(c.view) {
				c.undo(s, func(action) bool { return !c.ephemeral })
				c.addPastOverrides(s)
			}
		}})
	}
	return all
}

// uncommittedOverrides lets nodes disagree on the overrides of an ephemeral instance during a slow election.
func uncommittedOverrides(in runInput) []rule[disagreement] {
	p := peerTimeoutsOf(in)
	return ofCommits(p, func(d disagreement) (span, bool) {
		return d.span, in.registry().dependsOnCommits(d.id) && d.briefWithout(p.electing)
	})
}

// stalledReplication lets nodes disagree on a persistent instance while nothing can be committed.
func stalledReplication(in runInput) []rule[disagreement] {
	p := peerTimeoutsOf(in)
	stalled := joined(slices.Concat(p.lost, p.electing))
	if len(stalled) == 0 {
		return nil
	}
	return []rule[disagreement]{
		{"nothing can be committed", func(d disagreement) bool { return d.briefWithout(stalled) }},
	}
}

// dependsOnLeader returns a function that reports whether a request needs a leader, for its data or for the accounts.
func dependsOnLeader(in runInput) func(*model.Operation) bool {
	awaiting := awaitingAccounts(in)
	return func(o *model.Operation) bool { return needsLeader(o) || !awaiting(o).empty() }
}

// requestsWithoutPeers lets requests fail while the messages that they need time out.
func requestsWithoutPeers(in runInput) []rule[*model.Operation] {
	p := peerTimeoutsOf(in)
	took := func(o *model.Operation) span { return span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)} }
	led := dependsOnLeader(in)
	rules := ofCommits(p, func(o *model.Operation) (span, bool) { return took(o), led(o) })
	if len(p.lost) > 0 {
		rules = append(rules, rule[*model.Operation]{"it needs other nodes, whose messages time out",
			func(o *model.Operation) bool {
				needsPeer := led(o) || o.Invoked.Instance != nil
				return needsPeer && len(took(o).Among(p.lost)) > 0
			}})
	}
	if len(p.forwarding) > 0 {
		// The round trips double if a write goes by way of the responsible node, or a connection needs a handshake.
		rules = append(rules, rule[*model.Operation]{
			"it needs the leader, and forwarding or a handshake over a slow link takes too long",
			func(o *model.Operation) bool {
				forwarded := o.Invoked.Instance != nil && !p.usesConnection(o.Invoked.Client)
				timedOut := forwarded && took(o).Length() >= forwardLimit && len(took(o).Among(p.forwarding)) > 0
				doubled := forwarded || p.logsIn
				failedSooner := doubled && len(took(o).Among(p.slow)) > 0
				tooSlow := timedOut || failedSooner
				return needsLeader(o) && tooSlow
			}})
	}
	return rules
}
