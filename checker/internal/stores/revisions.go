package stores

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// horizon lists the answers that showed a higher revision of the store than any before, in the order of time.
type horizon []revisionSeen

// revisionSeen is an operation whose answer shows that the store had reached a revision.
type revisionSeen struct {
	*model.Operation
	revision uint64
}

func horizonOf(operations []*model.Operation) (h horizon) {
	var all []revisionSeen
	for _, o := range operations {
		result := resultOf(o)
		s := revisionSeen{o, max(result.Revision, result.Current)}
		for _, e := range result.Entries {
			s.revision = max(s.revision, e.Revision)
		}
		all = append(all, s)
	}
	slices.SortStableFunc(all, func(a, b revisionSeen) int { return cmp.Compare(a.Completed.T, b.Completed.T) })
	for _, s := range all {
		if len(h) == 0 || s.revision > h[len(h)-1].revision {
			h = append(h, s)
		}
	}
	return h
}

// before returns the highest revision that was answered before a time.
func (h horizon) before(t time.Duration) revisionSeen {
	if n := sort.Search(len(h), func(i int) bool { return h[i].Completed.T >= t }); n > 0 {
		return h[n-1]
	}
	return revisionSeen{}
}

func (s revisionSeen) String() string {
	return fmt.Sprintf("%s's %s showed revision %d at %s",
		s.Invoked.Client, s.Invoked.Call, s.revision, words.Seconds(s.Completed.T))
}

// misnumbered returns evidence for each write whose revision duplicates another write's, or is not above every revision
// returned before it began:
//
//	put a   [--]  revision 7
//	crash         |====|
//	put b                [--]  revision 7: wrong, the store has lost a
func (l *writeLog) misnumbered(h horizon) (evidence []verdict.Evidence) {
	for _, w := range l.all {
		if w.Revision == 0 {
			continue
		}
		var why string
		if seen, first := h.before(w.Invoked.T), l.byRevision[w.Revision][0]; w.Revision <= seen.revision {
			why = "though " + seen.String()
		} else if first.Operation != w.Operation {
			why = fmt.Sprintf("the same as %s's %s at "+
				"%s", first.Invoked.Client, first.Invoked.Call, words.Seconds(first.Invoked.T))
		} else {
			continue
		}
		evidence = append(evidence, answerEvidence(w.Operation, fmt.Sprintf("is revision %d, %s", w.Revision, why)))
	}
	return evidence
}

// lostUpdates returns evidence for each swap that replaced an acknowledged write which it did not expect. That needs
// no linearizable reads:
//
//	put k           [--]  revision 4
//	put k                 [--]  revision 5
//	swap k from 4               [--]  revision 6: wrong, it has replaced revision 5
func (l *writeLog) lostUpdates() (evidence []verdict.Evidence) {
	for _, swap := range l.all {
		expected := swap.Invoked.Data.Expect
		if expected == nil || !swap.acknowledged() || swap.Revision == 0 {
			continue
		}
		replaced, _ := l.at(swap.Key, swap.Revision-1)
		mayBeDeleted := *expected == 0 && l.checkAbsent(swap.Key, swap.Revision-1, swap.Completed.T) == ""
		if replaced != nil && replaced.Revision > *expected && !mayBeDeleted {
			evidence = append(evidence, answerEvidence(swap.Operation, fmt.Sprintf(
				"expects revision %d, but replaces revision %d", *expected, replaced.Revision)))
		}
	}
	return evidence
}

// revisionErrors returns evidence for the answers that contradict the order of revisions, across all keys. Revisions
// name the one order that a linearizable store may have, so this needs no search:
//
//	put a  [---]        revision 7
//	put b         [---] must be above 7
//	range         [---] must be at 7 or above, and hold exactly what the writes up to its revision left
func revisionErrors(in history.Input, l *writeLog) []verdict.Evidence {
	operations := slices.DeleteFunc(slices.Clone(in.Operations()), func(o *model.Operation) bool {
		_, counts := facts.KindOf(o.Invoked)
		observes := !counts && o.Invoked.Call != model.Grant
		return o.Invoked.Data == nil || observes
	})
	h := horizonOf(operations)
	evidence := l.misnumbered(h)
	for _, o := range operations {
		if o.Completed.Phase != model.OK && !failedCompare(o) {
			continue
		}
		if wrong := l.checkAnswer(o, h.before(o.Invoked.T)); wrong != "" {
			evidence = append(evidence, answerEvidence(o, wrong))
		}
	}
	return conclude.EarliestFirst(evidence)
}

// checkAnswer checks what an operation found against the writes up to its revision. seen was answered before it began.
func (l *writeLog) checkAnswer(o *model.Operation, seen revisionSeen) string {
	asked, result, by := o.Invoked.Data, resultOf(o), o.Completed.T
	current := result.Current
	if o.Invoked.Call == model.Range {
		current = result.Revision
	}
	if current > 0 && current < seen.revision {
		return fmt.Sprintf("finds the store at revision %d, although %s", current, seen)
	}
	switch call := o.Invoked.Call; {
	case call == model.Range && asked.Key == "":
		return l.checkSnapshot(result.Entries, current, by)
	case call == model.Transact && result.Revision > 0:
		return l.checkSnapshot(result.Entries, cmp.Or(asked.Revision, result.Revision-1), by)
	case call == model.Get && len(result.Entries) > 0:
		e := result.Entries[0]
		if len(result.Entries) > 1 || e.Key != asked.Key {
			return "has an entry that was not requested"
		}
		e.Revision = cmp.Or(e.Revision, result.Revision)
		if result.Revision > 0 && e.Revision != result.Revision {
			return fmt.Sprintf("has its key at both revision %d and revision %d", e.Revision, result.Revision)
		}
		return l.checkPresent(e, max(current, seen.revision), current > 0, by)
	case call == model.Get, call == model.Delete && current > 0:
		return l.checkAbsent(asked.Key, current, by)
	case call == model.Delete && result.Found && result.Revision > 0:
		if change, certain := l.at(asked.Key, result.Revision-1); certain && change.leaves() == 0 {
			return fmt.Sprintf("finds its key, which is absent at revision %d", result.Revision-1)
		}
	case call != model.Swap || asked.Expect == nil:
	case o.Completed.Phase == model.Fail:
		if change, certain := l.at(asked.Key, current); current > 0 && certain && change.leaves() == *asked.Expect {
			return fmt.Sprintf("fails at revision %d, although its key is at the expected revision "+
				"%d", current, *asked.Expect)
		}
	case result.Revision > 0:
		return l.checkSwapped(asked.Key, *asked.Expect, result.Revision, by)
	}
	return ""
}

// checkSwapped checks that a key may have been at the expected revision when a swap got its own.
func (l *writeLog) checkSwapped(key string, expected, revision uint64, by time.Duration) string {
	if expected == 0 {
		return l.checkAbsent(key, revision-1, by)
	}
	change, certain := l.at(key, revision-1)
	noLaterChange := change == nil || change.Revision < expected
	unknown := l.byRevision[expected] == nil && expected < revision && noLaterChange
	mayMatch := unknown && !certain
	if mayMatch || change.leaves() == expected {
		return ""
	}
	return fmt.Sprintf("succeeds as revision %d, although its key is not at the expected revision "+
		"%d", revision, expected)
}

// leaves returns the revision that a compare finds after a write, or before any if w is nil.
func (w *storeWrite) leaves() uint64 {
	if w == nil || w.Deleted {
		return 0
	}
	return w.Revision
}

// failedCompare reports whether a swap was refused because of its key's revision, which makes it a read.
func failedCompare(o *model.Operation) bool {
	if o.Invoked.Call != model.Swap || o.Invoked.Data == nil {
		return false
	}
	compares := o.Invoked.Data.Expect != nil || o.Invoked.Data.Old != nil
	differed := resultOf(o).Mismatch || refusedFor(o, OtherRevision)
	return compares && differed
}

// The usual reasons for refusing a renewal and a conditional write.
const NotFound, OtherRevision = "not found", "has another revision"

// refusedFor reports whether an operation was refused for the reason that is usual for its call: its error has that
// text, or there is none. Other refusals, such as that of a server that is not the leader, say nothing about the data.
func refusedFor(o *model.Operation, text string) bool {
	usual := o.Completed.Error == "" || strings.Contains(o.Completed.Error, text)
	return o.Completed.Phase == model.Fail && usual
}
