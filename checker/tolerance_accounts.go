package checker

import (
	"slices"
	"time"

	"muster/model"
)

// withoutAccounts returns the rule of AccountsNeedLeader, or none if the cluster has no accounts.
func withoutAccounts(in Input) []excuse[*model.Operation] {
	if !groupsOf(in).logsIn {
		return nil
	}
	g, joinedAt := groupsOf(in), firstLeaders(in)
	lacksAccounts := func(node int, at time.Duration) bool {
		// The first epoch has a majority before any election.
		if first, ever := joinedAt[g.nodes[node]]; !ever || first > at {
			return !g.epochs[g.at(at)].majority.has(node)
		}
		for i := g.at(at); !g.epochs[i].majority.has(node); i-- {
			if i == 0 || g.epochs[i].started.has(node) {
				return true
			}
		}
		return false
	}
	when := "it needs the accounts of a node that has been in no majority since its start"
	return []excuse[*model.Operation]{{AccountsNeedLeader, when, func(o *model.Operation) bool {
		return g.involves(o, lacksAccounts)
	}}}
}

// awaitsAccounts returns a function that reports whether a request needs a leader only because of AccountsNeedLeader:
// it involves a node that has served no request since its start.
func awaitsAccounts(in Input) func(*model.Operation) bool {
	g := groupsOf(in)
	if !g.logsIn || !slices.Contains(TolerancesOf(in.Run), AccountsNeedLeader) {
		return func(*model.Operation) bool { return false }
	}
	// A run of a node is its number and the epoch of its start.
	runOf := func(node int, at time.Duration) [2]int {
		i := g.at(at)
		for i > 0 && !g.epochs[i].started.has(node) {
			i--
		}
		return [2]int{node, i}
	}
	served := map[[2]int]time.Duration{}
	for _, o := range in.operations() {
		if node, known := g.numbers[nodeOf(o)]; known && o.Completed.Phase == model.OK {
			of := runOf(node, o.Invoked.T)
			if first, found := served[of]; !found || o.Completed.T < first {
				served[of] = o.Completed.T
			}
		}
	}
	return func(o *model.Operation) bool {
		return g.involves(o, func(node int, at time.Duration) bool {
			first, found := served[runOf(node, at)]
			return !found || at < first
		})
	}
}

// involves reports whether a request's node matches at the time of the request, or a node that it may be forwarded to.
func (g *groups) involves(o *model.Operation, matches func(node int, at time.Duration) bool) bool {
	node, known := g.numbers[nodeOf(o)]
	if !known {
		return false
	}
	involved := setOf(node)
	if o.Invoked.Instance != nil {
		involved = involved.union(g.epochs[g.at(o.Invoked.T)].forwardedFrom(involved))
	}
	return slices.ContainsFunc(slices.Collect(involved.all()), func(node int) bool { return matches(node, o.Invoked.T) })
}
