package lists

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"muster/checker/internal/allowed"
	"muster/checker/internal/compare"
	"muster/checker/internal/conclude"
	"muster/checker/internal/history"
	"muster/checker/internal/reach"
	"muster/checker/internal/tolerance"
	"muster/internal/base/facts"
	"muster/internal/base/verdict"
	"muster/internal/base/words"
	"muster/model"
)

// Durable judges every list of a persistent service against the writes that it must reflect; see horizons. For each
// instance, the list must show the last of these writes, or a write that may have followed it:
//
//	register v1  [---]  acknowledged
//	register v2     [------ - -  no answer
//	register v3           [---]  acknowledged
//	register v4                        [---]  acknowledged
//	list                         ^horizon  [--]   v2, v3 or v4; v1 and nothing are wrong
//
// No list may show what nobody wrote, or an instance twice. After the faults, all nodes must also agree on which write
// was the last. Health is not compared, because health checks change it.
//
// It cannot see the loss of a write that was overwritten before any list had to reflect it.
func Durable(_ context.Context, in history.Input) verdict.Verdict {
	audit := &audit{conclude.Counter{Unit: "list"}, tolerance.For[facts.View](in, verdict.Durable, "instance")}
	deleted := tolerance.For[tolerance.Deletion](in, verdict.Durable, "instance")
	return audit.AddTo(audit.excused.AddTo(deleted.AddTo(judgeDurability(in, audit, deleted))))
}

// audit counts the judged and the excused lists.
type audit struct {
	conclude.Counter
	excused *tolerance.Excuses[facts.View]
}

func judgeDurability(in history.Input, audit *audit, deleted *tolerance.Excuses[tolerance.Deletion]) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Durable, Guarantee: fmt.Sprintf(
		"An acknowledged persistent write is never lost. Until it is overwritten, every linearizable read shows it, "+
			"and so does every node that shows a later write. After %s every list in the majority shows it, and a "+
			"node that restarts into a majority shows it from its first answer. A node that is cut off keeps what "+
			"it had. In the end all nodes of the majority agree.",
		words.Bound(in.Bounds.Sync))}
	times := reach.TimesOf(in)
	persistent := in.Record(false)
	acknowledged := persistent.AcknowledgedWrites()
	if acknowledged == 0 {
		return conclude.Undecided(result, verdict.CauseNothingToJudge,
			"no persistent write was acknowledged, so there is nothing to check")
	}
	writes, ids := persistent.ByInstance()
	wrong := conclude.WrongViews{Verdict: &result}
	shown := judgeLists(in, allowed.LedgersOf(writes, ids), &wrong, audit, deleted)
	parted := disagreements(in, persistent, audit)
	result.Evidence = append(result.Evidence, parted...)
	judged, unheard := seenInTheEnd(in, times, writes, ids)
	switch {
	case wrong.Lists > 0:
		return conclude.Violated(result, verdict.CauseWrongData,
			"nodes contradict acknowledged writes, in %s", words.Counted(len(wrong.Reported), "case"))
	case len(parted) > 0:
		return conclude.Violated(result, verdict.CauseDiverged,
			"nodes disagree on persistent instances %s, each time for longer than %s, after all faults and writes "+
				"have ended",
			words.Counted(len(parted), "time"), in.Bounds.Sync)
	case unheard.Exists() || judged == 0:
		ending := cmp.Or(unheard, reach.Unsettled(in, times.Agreed), conclude.Doubtf(verdict.CauseTooShort,
			"the run ended too early, at %s: it must continue for %s after the last fault and %s after the last write",
			words.Seconds(times.End), in.Bounds.Converge, in.Bounds.Sync))
		if shown == 0 {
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

// judgeLists adds to wrong each instance whose state in a persistent list contradicts its ledger. It
// returns how often a list had to show a write.
func judgeLists(
	in history.Input, ledgers map[model.Service]allowed.ServiceLedger, wrong *conclude.WrongViews, audit *audit,
	deleted *tolerance.Excuses[tolerance.Deletion],
) (shown int) {
	horizons := allowed.NewHorizons(in)
	copies := map[model.InstanceKey]int{}
	for _, v := range in.Record(false).Views {
		service := ledgers[v.Service]
		always, h := horizons.Next(v, service.NewestShown(v))
		audit.Count(h.At >= horizons.Groups.Replicated(v.Asked))
		judge := func(l *allowed.Ledger, listed *model.Instance) {
			if l.Due(h.At) != nil {
				shown++
			}
			if l.Allows(listed, h.At, v.Answered) {
				return
			}
			why := l.Contradiction(v, h)
			if due := l.Due(h.At); listed == nil && due != nil &&
				deleted.Find(tolerance.Deletion{Write: *due, By: v.Answered}) != "" {
				deleted.Count(tolerance.Case{Tolerance: verdict.ForcedDelete, ID: l.ID},
					conclude.ViewEvidence(v, l.ID, "%s", why))
			} else if !l.Allows(listed, always.At, v.Answered) ||
				!audit.excused.Excuse(v, tolerance.Case{ID: l.ID}, conclude.ViewEvidence(v, l.ID, "%s", why)) {
				wrong.Add(v, l.ID, "%s", why)
			}
		}
		clear(copies)
		for _, listed := range v.Listed {
			id := facts.InstanceID{Service: v.Service, Key: listed.Key()}
			copies[id.Key]++
			switch l := service.ByKey[id.Key]; {
			case copies[id.Key] > 1:
				wrong.Add(v, id, "lists %s twice", id.Key)
			case l == nil:
				wrong.Add(v, id, "lists %s, which no client registered in this service", id.Key)
			default:
				judge(l, &listed)
			}
		}
		for _, l := range service.All {
			if copies[l.ID.Key] == 0 {
				judge(l, nil)
			}
		}
	}
	return shown
}

// seenInTheEnd counts the instances whose final state was observed at all nodes, after the faults and the last write. A
// node that never answers may have lost everything, so unheard names such a node, unless the run ended too soon to ask
// it.
func seenInTheEnd(
	in history.Input, t reach.Times, writes map[facts.InstanceID][]facts.Action, ids []facts.InstanceID,
) (seen int, unheard conclude.Doubt) {
	observed, _ := facts.ByService(in.Record(false).Observed())
	for _, id := range ids {
		if !slices.ContainsFunc(writes[id], facts.Action.Acknowledged) {
			continue
		}
		last := slices.MaxFunc(writes[id], func(a, b facts.Action) int { return cmp.Compare(a.Returned, b.Returned) })
		from := max(t.Agreed, last.Returned+in.Bounds.Sync)
		switch why := reach.Unobserved(in, observed[id.Service], from); {
		case !why.Exists():
			seen++
		case !unheard.Exists() && from+in.Bounds.Sync <= t.End:
			unheard = why
		}
	}
	return seen, unheard
}

// disagreements returns evidence of nodes that kept listing an instance differently, with no fault or write in
// progress. An unanswered write may take effect at any time, but must do so at all nodes.
func disagreements(in history.Input, persistent facts.Record, audit *audit) []verdict.Evidence {
	agreed, g := reach.TimesOf(in).Agreed, reach.Of(in)
	observed := slices.DeleteFunc(persistent.Observed(), func(v facts.View) bool {
		return v.Asked < agreed || !g.Current(v)
	})
	var evidence []verdict.Evidence
	long := func(s facts.Span) bool { return s.Length() > g.Sync(s.From) }
	brief := func(d compare.Difference) bool { return !long(d.Span) }
	stalled := tolerance.For[tolerance.Disagreement](in, verdict.Durable, "instance")
	for _, d := range compare.OddOneLast(
		slices.DeleteFunc(compare.Differences(observed, persistent.Actions, 0, 0, facts.Showing),
			brief)) {
		if name := stalled.Find(tolerance.Disagreement{Difference: d, TooLong: long}); name != "" {
			audit.excused.Count(tolerance.Case{Tolerance: name, ID: d.ID}, d.Evidence())
		} else {
			evidence = append(evidence, d.Evidence())
		}
	}
	return evidence
}
