package lists

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/compare"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/reach"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model/words"
)

// Converged judges whether the nodes that must agree list the same ephemeral instances; see reach.Groups.MustAgree.
// Views may still differ for Bounds.Sync after an operation on an instance, or after a change such as an expiry:
//
//	n1 lists   a a b b b b b b b b
//	n2 lists   a a a a a a a a b b
//	               |<- Sync ->| violated
func Converged(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Converged, Guarantee: fmt.Sprintf(
		"Nodes that reach each other list the same ephemeral instances, and a change reaches all of them within %s. "+
			"This applies from %s after their group has lost a node, and %s after a start or a heal.",
		words.Bound(in.Bounds.Sync), words.Bound(in.Bounds.Detect), words.Bound(in.Bounds.Converge))}
	m := allowed.Of(in)
	excused := tolerance.Converged.For(in, "instance")
	outdated := tolerance.ConvergedLists.For(in, "instance")
	late := tolerance.Subscribers.For(in, "instance")
	tooLong := func(s facts.Span) bool { return s.Length() > m.Sync(s.From) }
	isSubscriber := func(viewer string) bool { return !slices.Contains(m.Nodes, viewer) }
	for _, d := range compare.OddOneLast(compare.Lasting(m, compare.EphemeralDifferences(in))) {
		evidence, of := d.Evidence(), tolerance.Case{ID: d.ID}
		evidence.T = d.Owed                                 // until then a correct registry may differ, too
		d.Owed = max(d.Owed, m.ReplicatedBefore(d.Span.To)) // an excuse must last as long as the difference
		mayBeOutdated := func(node string) bool {
			return outdated.Excuse(facts.View{Node: node, Asked: d.Owed, Answered: d.Owed}, of, evidence)
		}
		if excused.Excuse(tolerance.Disagreement{Difference: d, TooLong: tooLong}, of, evidence) ||
			slices.ContainsFunc(d.Nodes[:], mayBeOutdated) {
			continue
		}
		i := incident.OfDifference(in, d, true, facts.BoundSync, evidence)
		push := tolerance.Push{IsOnlyLate: i.Kind == verdict.Late}
		if slices.ContainsFunc(i.Viewers, isSubscriber) && late.Excuse(push, of, evidence) {
			continue
		}
		result.Evidence, result.Incidents = append(result.Evidence, evidence), append(result.Incidents, i)
	}
	coverage := conclude.Counting("list")
	result = concludeConverged(in, result, &coverage)
	return coverage.AddTo(late.AddTo(outdated.AddTo(excused.AddTo(result))))
}

// concludeConverged counts what could be compared, and words the verdict.
func concludeConverged(in history.Input, result verdict.Verdict, coverage *conclude.Counter) verdict.Verdict {
	m, ephemeral := allowed.Of(in), in.Record(true)
	times, observed := m.Times, m.Observed(true)
	instances, afterFaults, listed := compare.Comparable(m, observed, ephemeral.Actions, coverage)
	observed = observed.Since(min(times.HealedAt, times.SettledAt))
	ending := cmp.Or(reach.Unobserved(in, observed, times.SettledAt), reach.Unsettled(in, times.SettledAt))
	switch {
	case ending.Exists():
	case !m.Final().StableNodes.Contains(m.Survivors()):
		ending = cmp.Or(reach.NeverSettles(in),
			conclude.Doubtf(verdict.CauseFaultRemains, "no group of nodes is stable"))
	case afterFaults == 0 && instances > 0:
		ending = conclude.Doubtf(verdict.CauseNothingToJudge, "no instance went unchanged for %s after %s",
			in.Bounds.Sync,
			words.Seconds(times.SettledAt))
	}
	counted := words.Counted(instances, "instance")
	switch {
	case len(result.Evidence) > 0:
		return conclude.Violated(result, verdict.CauseDiverged,
			"nodes disagree for longer than %s although they reach each other, in %s",
			in.Bounds.Sync, words.Counted(len(result.Evidence), "case"))
	case listed == 0:
		return conclude.Without(conclude.Undecided(result, verdict.CauseNothingToJudge,
			"no node listed any ephemeral instance"), ending)
	case instances == 0:
		return conclude.Without(conclude.Undecided(result, verdict.CauseNothingToJudge,
			"nothing can be compared: of %s listed, none went unchanged for "+
				"more than %s while two nodes of a stable group were observed",
			words.Counted(listed, "instance"), in.Bounds.Sync), ending)
	case ending.Exists():
		return conclude.Without(conclude.Holds(result, "%s listed identically in stable groups", counted), ending)
	case times.SettledAt > 0 && m.Survivors() != m.Final().Members:
		return conclude.Holds(result, "%s listed identically by the survivors, %s", counted,
			words.ListOf(reach.Survivors(in)))
	}
	survivors := words.Counted(len(reach.Survivors(in)), "node")
	return conclude.Holds(result, "%s listed identically by %s", counted, survivors)
}
