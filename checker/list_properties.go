package checker

import (
	"cmp"
	"fmt"
	"slices"

	"muster/internal/base/words"
)

// listProperty is a property that is a name for some mismatches between a list and the model.
type listProperty struct {
	property Property
	// persistent is set if it covers persistent instances too, and judgesHealth if it names a wrong health.
	persistent, judgesHealth bool
	// unit names its checks.
	unit string
	// concerns chooses the checks that it counts, and names the mismatches that violate it.
	concerns func(situation, *reader) bool
	names    func(situation, mismatch) bool
	// why describes such a mismatch, after the name of the viewer.
	why func(situation, mismatch, *reader) string
}

// listProperties share one pass over the lists.
var listProperties = []listProperty{
	noLossChecks, noGhostChecks, keptChecks, spreadChecks, expiryChecks, asWrittenChecks, monotonicReadsChecks,
}

// judgeChecks judges one of listProperties. word concludes the verdict from the counts.
func judgeChecks(in runInput, v Verdict, word func(*tally, *classes, runInput, Verdict) Verdict) Verdict {
	t, all := in.tallyOf(v.Property)
	v.Evidence = slices.Clone(t.verdict.Evidence)
	slices.SortStableFunc(v.Evidence, func(a, b Evidence) int { return cmp.Compare(a.T, b.T) })
	v = word(t, all, in, v)
	if t.AnyHealth > 0 && v.Outcome == Holds && groupsOf(in).sync(in.end()) >= in.Bounds.UnhealthyAfter {
		v = v.without(doubtf(CauseFaultRemains, "health behind the slow links, where a heartbeat may take longer "+
			"than %s", words.Bound(in.Bounds.UnhealthyAfter)))
	}
	if v.Property == NoLoss || v.Property == NoGhost {
		v = v.without(unobserved(in, in.record(true).Observed(), timesOf(in).settled))
	}
	return t.addTo(t.excused.addTo(v))
}

// underFaults is the sentence of a guarantee that says how faults limit it.
func underFaults(bounds Bounds) string {
	return fmt.Sprintf("During faults, this applies to each group of nodes that reach each other, for what it "+
		"acknowledged. A group has %s to adapt to a loss, and %s to adapt to a start or a heal.",
		words.Bound(bounds.Detect), words.Bound(bounds.Converge))
}
