package lists

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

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

// Durable judges every list of a persistent service against the writes that it must reflect; see allowed.Horizons. For
// each instance, the list must show the last of these writes, or a write that may have followed it:
//
//	register v1  [---]  acknowledged
//	register v2     [------ - -  no answer
//	register v3           [---]  acknowledged
//	register v4                        [---]  acknowledged
//	list                         ^horizon  [--]   v2, v3 or v4; v1 and nothing are wrong
//
// No list may show what nobody wrote, or an instance twice. After the faults, all nodes must also agree on which write
// was the last. Health checks change the health, so that is compared only between nodes; see healthDifferences. No
// list may show a write that was not committed; see dirtyReads.
//
// It cannot see the loss of a write that was overwritten before any list had to reflect it. Nor can it see a
// linearizable read that misses an update of the last Sync.
func Durable(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Durable, Guarantee: fmt.Sprintf(
		"An acknowledged persistent write appears in time, and is never lost. Until it is overwritten, every "+
			"linearizable read shows it, "+
			"and so does every node that shows a later write. After %s every list in the majority shows it, and a "+
			"node that restarts into a majority shows it from its first answer. A node that is cut off keeps what "+
			"it had, and shows no uncommitted write. A stable majority agrees on health. In the end all nodes of the "+
			"majority agree.",
		words.Bound(in.Bounds.Sync))}
	a := &durableAudit{
		in: in, coverage: conclude.Counting("list"), wrong: conclude.WrongViews{Verdict: &result},
		excused: tolerance.Durable.For(in, "instance"),
		deleted: tolerance.DurableDeletions.For(in, "instance"),
	}
	if in.Record(false).AcknowledgedWrites() == 0 {
		result = conclude.Undecided(result, verdict.CauseNothingToJudge,
			"no persistent write was acknowledged, so there is nothing to check")
	} else {
		a.checkLists(in)
		result.Incidents = incident.OfLists(in, a.mismatches)
		a.addUncommitted(&result)
		a.checkAgreement(in)
		result = a.word(in, result)
	}
	return a.coverage.AddTo(a.excused.AddTo(a.deleted.AddTo(result)))
}

// durableAudit counts the right, excused and wrong lists of persistent instances.
type durableAudit struct {
	in         history.Input
	coverage   conclude.Counter
	wrong      conclude.WrongViews
	excused    *tolerance.Excuses[facts.View]
	deleted    *tolerance.Excuses[tolerance.Deletion]
	mismatches []incident.Mismatch
	// uncommitted describes the lists that showed a write which was not committed.
	uncommitted []verdict.Evidence
	// required counts how often a list had to show a write, and parted how often nodes disagreed in the end.
	required, parted int
	// inHealth is the part of parted in which only the health differed.
	inHealth int
}

// checkLists compares each instance of each list with the writes before that list's horizon.
func (a *durableAudit) checkLists(in history.Input) {
	m, horizons := allowed.Of(in), allowed.NewHorizons(in)
	dirty := newDirtyReads(in)
	var checks []allowed.Check
	for _, v := range in.Record(false).Views {
		checks = m.ChecksOf(*v, false, checks)
		strict, owed := horizons.Next(*v, allowed.NewestShown(checks))
		a.coverage.Count(owed.At >= m.ReplicatedBefore(v.Asked))
		for n := range checks {
			c := &checks[n]
			if c.Instance.Required(owed.At) != nil {
				a.required++
			}
			if c.Duplicate != nil || !c.Written(owed.At).Admit(c.Entry) {
				a.addMismatch(c, strict, owed)
			} else {
				a.checkCommitted(dirty, c, owed.At)
			}
		}
	}
}

// addMismatch counts a check as excused or as wrong. No delay explains a list that misses the strict horizon.
func (a *durableAudit) addMismatch(c *allowed.Check, strict, owed allowed.Horizon) {
	v, id, why := c.List.View, c.Instance.ID, undurableText(c, owed)
	of, evidence := tolerance.Case{ID: id}, conclude.ViewEvidence(v, id, "%s", why)
	required := c.Instance.Required(owed.At)
	if c.Entry == nil && required != nil &&
		a.deleted.Excuse(tolerance.Deletion{Write: *required, AnsweredAt: v.Answered}, of, evidence) {
		return
	}
	delayed := c.Written(strict.At)
	c.AddPastOverrides(&delayed)
	mayBeDelayed := c.Duplicate == nil && delayed.Admit(c.Entry)
	old := c.Written(tolerance.OldestHorizon(a.in, v))
	c.AddPastOverrides(&old)
	if mayBeDelayed && old.Admit(c.Entry) && a.excused.Excuse(v, of, evidence) {
		return
	}
	m := mismatchOf(c, a.wrong.Add(v, id, "%s", why))
	switch {
	case mayBeDelayed || c.Duplicate != nil || c.IsInvented(): // package incident distinguishes these
	case v.Linearizable():
		m.Impossible = incident.StaleRead
	default:
		m.Impossible = "skipped a persistent write while listing newer ones"
	}
	a.mismatches = append(a.mismatches, m)
}

// checkAgreement finds the nodes that kept listing an instance differently, with no fault or write in
// progress. An unanswered write may take effect at any time, but must do so at all nodes.
func (a *durableAudit) checkAgreement(in history.Input) {
	persistent := in.Record(false)
	agreed, g := reach.TimesOf(in).AgreedAt, reach.Of(in)
	observed := g.Observed(false).Since(agreed).Where(func(v *facts.View) bool { return g.IsFromMajority(*v) })
	long := func(s facts.Span) bool { return s.Length() > g.Sync(s.From) }
	brief := func(d compare.Difference) bool { return !long(d.Span) }
	stalled := tolerance.DurableAgreement.For(in, "instance")
	all := compare.Differences(observed, persistent.Actions, 0, facts.Showing)
	all = append(all, healthDifferences(in)...)
	for _, d := range compare.OddOneLast(slices.DeleteFunc(all, brief)) {
		if name := stalled.Find(tolerance.Disagreement{Difference: d, TooLong: long}); name != "" {
			a.excused.Count(tolerance.Case{Tolerance: name, ID: d.ID}, d.Evidence())
		} else {
			a.parted++
			if d.InHealth {
				a.inHealth++
			}
			v := a.wrong.Verdict
			v.Evidence = append(v.Evidence, d.Evidence())
			v.Incidents = append(v.Incidents, incident.OfDifference(in, d, false, facts.BoundSync, d.Evidence()))
		}
	}
}

// word concludes the verdict from the counts.
func (a *durableAudit) word(in history.Input, result verdict.Verdict) verdict.Verdict {
	times, persistent := reach.TimesOf(in), in.Record(false)
	acknowledged := persistent.AcknowledgedWrites()
	writes, ids := persistent.ByInstance()
	judged, unheard := seenInTheEnd(in, times, writes, ids)
	onlyLate := !slices.ContainsFunc(result.Incidents, func(i verdict.Incident) bool { return i.Kind != verdict.Late })
	switch {
	case a.wrong.Lists > 0 && onlyLate:
		return conclude.Violated(result, verdict.CauseWrongData,
			"nodes showed acknowledged writes late, in %s, and then caught up",
			words.Counted(len(a.wrong.Reported), "case"))
	case a.wrong.Lists > 0:
		return conclude.Violated(result, verdict.CauseWrongData,
			"nodes contradict acknowledged writes, in %s", words.Counted(len(a.wrong.Reported), "case"))
	case a.parted > a.inHealth:
		return conclude.Violated(result, verdict.CauseDiverged,
			"nodes disagree on persistent instances %s, each time for longer than %s, after all faults and writes "+
				"have ended",
			words.Counted(a.parted-a.inHealth, "time"), in.Bounds.Sync)
	case len(a.uncommitted) > 0:
		return conclude.Violated(result, verdict.CauseWrongData, "nodes show writes that were not committed, in %s",
			words.Counted(len(a.uncommitted), "case"))
	case a.inHealth > 0:
		return conclude.Violated(result, verdict.CauseDiverged,
			"nodes of a stable majority disagree on the health of persistent instances %s, each time for "+
				"longer than %s",
			words.Counted(a.inHealth, "time"), in.Bounds.Sync)
	case unheard.Exists() || judged == 0:
		ending := cmp.Or(unheard, reach.Unsettled(in, times.AgreedAt), conclude.Doubtf(verdict.CauseTooShort,
			"the run ended too early, at %s: it must continue for %s after the last fault and %s after the last write",
			words.Seconds(times.End), in.Bounds.Converge, in.Bounds.Sync))
		if a.required == 0 {
			return conclude.UndecidedBy(result, ending)
		}
		return conclude.Without(conclude.Holds(result, "%s acknowledged, and none contradicted in %s",
			words.Counted(acknowledged, "write"),
			words.Counted(len(persistent.Views), "list")), ending)
	}
	return conclude.Holds(result, "%s acknowledged, and none contradicted in %s; final state of %s checked at %s",
		words.Counted(acknowledged, "write"), words.Counted(len(persistent.Views), "list"), words.Counted(judged,
			"instance"),
		strings.Join(reach.Survivors(in), ", "))
}

// seenInTheEnd counts the instances whose final state was observed at all nodes, after the faults and the last write. A
// node that never answers may have lost everything, so unheard names such a node, unless the run ended too soon to ask
// it.
func seenInTheEnd(
	in history.Input, t reach.Times, writes map[facts.InstanceID][]facts.Action, ids []facts.InstanceID,
) (seen int, unheard conclude.Doubt) {
	for _, id := range ids {
		isNeverObserved := id.Service.IsSteady() && reach.Of(in).Observed(false)[id.Service] == nil
		if isNeverObserved || !slices.ContainsFunc(writes[id], facts.Action.Acknowledged) {
			continue
		}
		last := slices.MaxFunc(writes[id], func(a, b facts.Action) int { return cmp.Compare(a.Returned, b.Returned) })
		from := max(t.AgreedAt, last.Returned+in.Bounds.Sync)
		observed := facts.Observations{id.Service: reach.Of(in).Observed(false)[id.Service]}
		switch why := reach.Unobserved(in, observed, from); {
		case !why.Exists():
			seen++
		case !unheard.Exists() && from+in.Bounds.Sync <= t.End:
			unheard = why
		}
	}
	return seen, unheard
}
