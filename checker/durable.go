package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
)

// durability judges every list of a persistent service against the writes that it must reflect; see horizons. For each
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
func durability(_ context.Context, in runInput) Verdict {
	audit := &audit{counter{Unit: "list"}, newExcuses[view](in, Durable, "instance")}
	deleted := newExcuses[deletion](in, Durable, "instance")
	return audit.addTo(audit.excused.addTo(deleted.addTo(judgeDurability(in, audit, deleted))))
}

// audit counts the judged and the excused lists.
type audit struct {
	counter
	excused *excuses[view]
}

func judgeDurability(in runInput, audit *audit, deleted *excuses[deletion]) Verdict {
	verdict := Verdict{Property: Durable, Guarantee: fmt.Sprintf(
		"An acknowledged persistent write is never lost. Until it is overwritten, every linearizable read shows it, "+
			"and so does every node that shows a later write. After %s every list in the majority shows it, and a "+
			"node that restarts into a majority shows it from its first answer. A node that is cut off keeps what "+
			"it had. In the end all nodes of the majority agree.",
		words.Bound(in.Bounds.Sync))}
	times := timesOf(in)
	persistent := in.record(false)
	acknowledged := persistent.AcknowledgedWrites()
	if acknowledged == 0 {
		return verdict.undecided(CauseNothingToJudge,
			"no persistent write was acknowledged, so there is nothing to check")
	}
	writes, ids := persistent.ByInstance()
	wrong := wrongViews{verdict: &verdict}
	shown := judgeLists(in, ledgersOf(writes, ids), &wrong, audit, deleted)
	parted := disagreements(in, persistent, audit)
	verdict.Evidence = append(verdict.Evidence, parted...)
	judged, unheard := seenInTheEnd(in, times, writes, ids)
	switch {
	case wrong.lists > 0:
		return verdict.violated(CauseWrongData,
			"nodes contradict acknowledged writes, in %s", words.Counted(len(wrong.reported), "case"))
	case len(parted) > 0:
		return verdict.violated(CauseDiverged,
			"nodes disagree on persistent instances %s, each time for longer than %s, after all faults and writes "+
				"have ended",
			words.Counted(len(parted), "time"), in.Bounds.Sync)
	case unheard.exists() || judged == 0:
		ending := cmp.Or(unheard, unsettled(in, times.agreed), doubtf(CauseTooShort,
			"the run ended too early, at %s: it must continue for %s after the last fault and %s after the last write",
			words.Seconds(times.end), in.Bounds.Converge, in.Bounds.Sync))
		if shown == 0 {
			return verdict.undecidedBy(ending)
		}
		return verdict.holds("%s acknowledged, and none contradicted in %s", words.Counted(acknowledged, "write"),
			words.Counted(len(persistent.Views), "list")).without(ending)
	}
	return verdict.holds("%s acknowledged, and none contradicted in %s; final state of %s checked at %s",
		words.Counted(acknowledged, "write"), words.Counted(len(persistent.Views), "list"), words.Counted(judged,
			"instance"),
		strings.Join(survivors(in), ", "))
}

// judgeLists adds to wrong each instance whose state in a persistent list contradicts its ledger. It
// returns how often a list had to show a write.
func judgeLists(
	in runInput, ledgers map[model.Service]serviceLedger, wrong *wrongViews, audit *audit, deleted *excuses[deletion],
) (shown int) {
	horizons := newHorizons(in)
	copies := map[model.InstanceKey]int{}
	for _, v := range in.record(false).Views {
		service := ledgers[v.Service]
		always, h := horizons.next(v, service.newestShown(v))
		audit.count(h.at >= horizons.groups.replicated(v.Asked))
		judge := func(l *ledger, listed *model.Instance) {
			if l.due(h.at) != nil {
				shown++
			}
			if l.allows(listed, h.at, v.Answered) {
				return
			}
			why := l.contradiction(v, h)
			if due := l.due(h.at); listed == nil && due != nil && deleted.find(deletion{*due, v.Answered}) != "" {
				deleted.count(excusedCase{tolerance: ForcedDelete, id: l.id}, viewEvidence(v, l.id, "%s", why))
			} else if !l.allows(listed, always.at, v.Answered) ||
				!audit.excused.excuse(v, excusedCase{id: l.id}, viewEvidence(v, l.id, "%s", why)) {
				wrong.add(v, l.id, "%s", why)
			}
		}
		clear(copies)
		for _, listed := range v.Listed {
			id := instanceID{Service: v.Service, Key: listed.Key()}
			copies[id.Key]++
			switch l := service.byKey[id.Key]; {
			case copies[id.Key] > 1:
				wrong.add(v, id, "lists %s twice", id.Key)
			case l == nil:
				wrong.add(v, id, "lists %s, which no client registered in this service", id.Key)
			default:
				judge(l, &listed)
			}
		}
		for _, l := range service.all {
			if copies[l.id.Key] == 0 {
				judge(l, nil)
			}
		}
	}
	return shown
}

// seenInTheEnd counts the instances whose final state was observed at all nodes, after the faults and the last write. A
// node that never answers may have lost everything, so unheard names such a node, unless the run ended too soon to ask
// it.
func seenInTheEnd(in runInput, t times, writes map[instanceID][]action, ids []instanceID) (seen int, unheard doubt) {
	observed, _ := byService(in.record(false).Observed())
	for _, id := range ids {
		if !slices.ContainsFunc(writes[id], action.Acknowledged) {
			continue
		}
		last := slices.MaxFunc(writes[id], func(a, b action) int { return cmp.Compare(a.Returned, b.Returned) })
		from := max(t.agreed, last.Returned+in.Bounds.Sync)
		switch why := unobserved(in, observed[id.Service], from); {
		case !why.exists():
			seen++
		case !unheard.exists() && from+in.Bounds.Sync <= t.end:
			unheard = why
		}
	}
	return seen, unheard
}

// disagreements returns evidence of nodes that kept listing an instance differently, with no fault or write in
// progress. An unanswered write may take effect at any time, but must do so at all nodes.
func disagreements(in runInput, persistent record, audit *audit) []Evidence {
	agreed, g := timesOf(in).agreed, groupsOf(in)
	observed := slices.DeleteFunc(persistent.Observed(), func(v view) bool { return v.Asked < agreed || !g.current(v) })
	var evidence []Evidence
	long := func(s span) bool { return s.Length() > g.sync(s.From) }
	brief := func(d difference) bool { return !long(d.span) }
	stalled := newExcuses[disagreement](in, Durable, "instance")
	for _, d := range oddOneLast(slices.DeleteFunc(differences(observed, persistent.Actions, 0, 0, facts.Showing),
		brief)) {
		if name := stalled.find(disagreement{d, long}); name != "" {
			audit.excused.count(excusedCase{tolerance: name, id: d.id}, d.evidence())
		} else {
			evidence = append(evidence, d.evidence())
		}
	}
	return evidence
}

// place identifies a service at a node.
type place struct {
	service model.Service
	node    string
}

func outcomeOf(a action) string {
	if a.Acknowledged() {
		return "acknowledged"
	}
	return "not acknowledged"
}
