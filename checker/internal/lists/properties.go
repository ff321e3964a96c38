package lists

import (
	"cmp"
	"fmt"
	"slices"

	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/reach"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model/words"
)

// listProperty is a property that is a name for some mismatches between a list and the model.
type listProperty struct {
	property verdict.Property
	site     *tolerance.ListSite
	// persistent is set if it covers persistent instances too, and judgesHealth if it names a wrong health.
	persistent, judgesHealth bool
	// unit names its checks.
	unit string
	// concerns chooses the checks that it counts, and names the mismatches that violate it.
	concerns func(situation, *reader) bool
	names    func(situation, allowed.Mismatch) bool
	// why describes such a mismatch, after the name of the viewer.
	why func(situation, allowed.Mismatch, *reader) string
}

// listProperties share one pass over the lists.
var listProperties = []listProperty{
	noLossChecks, noGhostChecks, keptChecks, spreadChecks, expiryChecks, asWrittenChecks, monotonicReadsChecks,
}

// judgeChecks judges one of listProperties. word concludes the verdict from the counts.
func judgeChecks(
	in history.Input, v verdict.Verdict, word func(*tally, *classes, history.Input, verdict.Verdict) verdict.Verdict,
) verdict.Verdict {
	t, all := tallyOf(in, v.Property)
	v.Evidence, v.Incidents = slices.Clone(t.verdict.Evidence), incident.OfLists(in, t.mismatches)
	slices.SortStableFunc(v.Evidence, func(a, b verdict.Evidence) int { return cmp.Compare(a.T, b.T) })
	v = word(t, all, in, v)
	if t.AnyHealth > 0 && v.Outcome == verdict.Holds && reach.Of(in).Sync(in.End()) >= in.Bounds.UnhealthyAfter {
		v = conclude.Without(v, conclude.Doubtf(verdict.CauseFaultRemains,
			"health behind the slow links, where a heartbeat may take longer "+
				"than %s", words.Bound(in.Bounds.UnhealthyAfter)))
	}
	if v.Property == verdict.NoLoss || v.Property == verdict.NoGhost {
		v = conclude.Without(v, reach.Unobserved(in, reach.Of(in).Observed(true), reach.TimesOf(in).SettledAt))
	}
	return t.AddTo(t.late.AddTo(t.excused.AddTo(v)))
}

// underFaults is the sentence of a guarantee that says how faults limit it.
func underFaults(bounds history.Bounds) string {
	return fmt.Sprintf("During faults, this applies to each group of nodes that reach each other, for what it "+
		"acknowledged. A group has %s to adapt to a loss, and %s to adapt to a start or a heal.",
		words.Bound(bounds.Detect), words.Bound(bounds.Converge))
}
