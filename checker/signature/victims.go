package signature

import (
	"slices"

	"muster/checker/verdict"
	"muster/model/run"
)

// OnlyAtVictims reports whether a violation showed only at nodes that a fault of its run had hit by then. That a node
// suffers from its own fault, and that it harms its peers, are different failures even if their signature is the same.
func OnlyAtVictims(v verdict.Verdict, injected run.Plan) bool {
	atBystander := func(e verdict.Evidence) bool {
		return !slices.ContainsFunc(injected.Injections, func(fault run.Injection) bool {
			hasHit := fault.Skipped == "" && !fault.Kind.Ends() && fault.At <= e.T
			return hasHit && slices.Contains(fault.Machines, e.Node)
		})
	}
	return len(v.Evidence) > 0 && !slices.ContainsFunc(v.Evidence, atBystander)
}
