package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"muster/internal/base/words"
)

// convergence judges whether the nodes of each stable group list the same ephemeral instances. Views may still differ
// for Bounds.Sync after an operation on an instance, or after a change such as an expiry:
//
//	n1 lists   a a b b b b b b b b
//	n2 lists   a a a a a a a a b b
//	               |<- Sync ->| violated
func convergence(_ context.Context, in runInput) Verdict {
	verdict := Verdict{Property: Converged, Guarantee: fmt.Sprintf(
		"Nodes that reach each other list the same ephemeral instances, and a change reaches all of them within %s. "+
			"This applies from %s after their group has lost a node, and %s after a start or a heal.",
		words.Bound(in.Bounds.Sync), words.Bound(in.Bounds.Detect), words.Bound(in.Bounds.Converge))}
	m := in.registry()
	excused := newExcuses[disagreement](in, Converged, "instance")
	outdated := newExcuses[view](in, Converged, "instance")
	tooLong := func(s span) bool { return s.Length() > m.sync(s.From) }
	for _, d := range oddOneLast(m.lasting(ephemeralDifferences(in))) {
		evidence, of := d.evidence(), excusedCase{id: d.id}
		evidence.T = d.owed                           // until then a correct registry may differ, too
		d.owed = max(d.owed, m.replicated(d.span.To)) // an excuse must last as long as the difference
		mayBeOutdated := func(node string) bool {
			return outdated.excuse(view{Node: node, Asked: d.owed, Answered: d.owed}, of, evidence)
		}
		if !excused.excuse(disagreement{d, tooLong}, of, evidence) && !slices.ContainsFunc(d.nodes[:], mayBeOutdated) {
			verdict.Evidence = append(verdict.Evidence, evidence)
		}
	}
	coverage := counter{Unit: "list"}
	verdict = concludeConverged(in, verdict, &coverage)
	return coverage.addTo(outdated.addTo(excused.addTo(verdict)))
}

// concludeConverged counts what could be compared, and words the verdict.
func concludeConverged(in runInput, verdict Verdict, coverage *counter) Verdict {
	m, ephemeral := in.registry(), in.record(true)
	times, observed := m.times, ephemeral.Observed()
	instances, late, listed := m.compared(observed, ephemeral.Actions, coverage)
	observed = slices.DeleteFunc(observed, func(v view) bool { return v.Asked < min(times.healed, times.settled) })
	ending := cmp.Or(unobserved(in, observed, times.settled), unsettled(in, times.settled))
	switch {
	case ending.exists():
	case !m.final().stable.contains(m.survivors()):
		ending = cmp.Or(neverSettles(in), doubtf(CauseFaultRemains, "no group of nodes is stable"))
	case late == 0 && instances > 0:
		ending = doubtf(CauseNothingToJudge, "no instance went unchanged for %s after %s", in.Bounds.Sync,
			words.Seconds(times.settled))
	}
	counted := words.Counted(instances, "instance")
	switch {
	case len(verdict.Evidence) > 0:
		return verdict.violated(CauseDiverged,
			"nodes disagree for longer than %s although they reach each other, in %s",
			in.Bounds.Sync, words.Counted(len(verdict.Evidence), "case"))
	case listed == 0:
		return verdict.undecided(CauseNothingToJudge, "no node listed any ephemeral instance").without(ending)
	case instances == 0:
		return verdict.undecided(CauseNothingToJudge, "nothing can be compared: of %s listed, none went unchanged for "+
			"more than %s while two nodes of a stable group were observed",
			words.Counted(listed, "instance"), in.Bounds.Sync).without(ending)
	case ending.exists():
		return verdict.holds("%s listed identically in stable groups", counted).without(ending)
	case times.settled == 0:
		return verdict.holds("%s listed identically by %s", counted, words.Counted(len(survivors(in)), "node"))
	case m.survivors() != m.final().members:
		return verdict.holds("%s listed identically by the survivors, %s", counted, words.ListOf(survivors(in)))
	}
	return verdict.holds("%s listed identically by %s, starting %s after the last fault", counted,
		words.Counted(len(survivors(in)), "node"), words.Seconds(in.convergedAt(observed, times)-times.healed))
}
