package stores

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
)

// storeWrite is what one operation wrote to one key or stream. A refused operation has none. Its Revision is 0 if
// unknown.
type storeWrite struct {
	*model.Operation
	kv.Entry
	// shown is set if a read returned the written value, or a swap may have found that value.
	shown bool
}

func (w *storeWrite) acknowledged() bool { return w.Completed.Phase == model.OK }

// mayFollow reports whether w may have taken effect after an acknowledged write.
func (w *storeWrite) mayFollow(write *model.Operation) bool {
	if revision := resultOf(write).Revision; revision > 0 && w.Revision > 0 && w.Revision < revision {
		return false
	}
	return !w.acknowledged() || w.Completed.T >= write.Invoked.T
}

type keyValue struct{ key, value string }

// writeLog indexes the writes to a store. Its lists are in the order of invocation, unless stated otherwise.
type writeLog struct {
	all        []*storeWrite
	byValue    map[keyValue][]*storeWrite
	byRevision map[uint64][]*storeWrite
	// deletes are the deletes of each key that may have removed it.
	deletes map[string][]*storeWrite
	// changes are the writes of each key whose revisions are known, by revision.
	changes map[string][]*storeWrite
	// keys are the sorted keys of the map changes. revisions are the sorted keys of the map byRevision.
	keys      []string
	revisions []uint64
	// leased are the keys that a lease may delete. vague are the keys that may have changes of unknown revisions.
	leased, vague map[string]bool
}

// writeLogOf collects the writes of a run. Reads of the given kinds supply the revisions of unanswered writes.
func writeLogOf(in history.Input, reads ...model.Call) *writeLog {
	l := &writeLog{
		byValue: map[keyValue][]*storeWrite{}, byRevision: map[uint64][]*storeWrite{}, leased: map[string]bool{},
		deletes: map[string][]*storeWrite{}, changes: map[string][]*storeWrite{}, vague: map[string]bool{},
	}
	for _, o := range in.Operations() {
		if o.Invoked.Data != nil && o.Completed.Phase != model.Fail {
			l.add(o)
		}
	}
	for _, o := range in.Operations() {
		if !slices.Contains(reads, o.Invoked.Call) {
			continue
		}
		for _, e := range resultOf(o).Entries {
			if w := l.sourceOf(e, o.Completed.T); w != nil {
				w.shown, w.Revision = true, cmp.Or(w.Revision, e.Revision)
			}
		}
	}
	l.shareRevisions()
	for _, swap := range l.all {
		if old := swap.Invoked.Data.Old; old != nil {
			for _, w := range l.byValue[keyValue{swap.Key, *old}] {
				w.shown = true
			}
		}
	}
	numbersDeletes := slices.ContainsFunc(l.all, func(w *storeWrite) bool { return w.Deleted && w.Revision > 0 })
	for _, w := range l.all {
		numbered := numbersDeletes || resultOf(w.Operation).Current > 0
		if w.Deleted && w.acknowledged() && w.Revision == 0 && numbered {
			continue // it found nothing
		}
		if w.Deleted {
			l.deletes[w.Key] = append(l.deletes[w.Key], w)
		}
		if w.Revision > 0 {
			l.byRevision[w.Revision] = append(l.byRevision[w.Revision], w)
		}
		if l.leased[w.Key] || w.Revision == 0 {
			l.vague[w.Key] = true
		}
	}
	l.revisions = facts.SortedKeys(l.byRevision, cmp.Compare[uint64])
	for _, revision := range l.revisions {
		for _, w := range l.byRevision[revision] {
			l.changes[w.Key] = append(l.changes[w.Key], w)
		}
	}
	l.keys = facts.SortedKeys(l.changes, cmp.Compare[string])
	return l
}

// shareRevisions gives all writes of an unanswered transaction the revision that a read has shown for one of them.
func (l *writeLog) shareRevisions() {
	revisions := map[*model.Operation]uint64{}
	for _, w := range l.all {
		if w.Invoked.Call == model.Transact && w.Revision > 0 {
			revisions[w.Operation] = w.Revision
		}
	}
	for _, w := range l.all {
		w.Revision = cmp.Or(revisions[w.Operation], w.Revision)
	}
}

// entriesWritten returns the keys and values that an operation asks to write.
func entriesWritten(invoked model.Record) []kv.Entry {
	switch asked := invoked.Data; invoked.Call {
	case model.Put, model.Swap, model.Publish, model.Delete:
		return []kv.Entry{{Key: asked.Key, Value: asked.Value}}
	case model.Grant, model.Transact, model.PublishBatch:
		return asked.Entries
	}
	return nil
}

func (l *writeLog) add(o *model.Operation) {
	entries := entriesWritten(o.Invoked)
	for i, e := range entries {
		e.Revision, e.Deleted = resultOf(o).Revision, o.Invoked.Call == model.Delete
		if o.Invoked.Call == model.PublishBatch {
			e.Revision -= min(e.Revision, uint64(len(entries)-1-i))
		}
		w := &storeWrite{Operation: o, Entry: e}
		l.all = append(l.all, w)
		if !e.Deleted {
			l.byValue[keyValue{e.Key, e.Value}] = append(l.byValue[keyValue{e.Key, e.Value}], w)
		}
		if o.Invoked.Call == model.Grant {
			l.leased[e.Key] = true
		}
	}
}

// resultOf returns the results of an operation; none if it got no answer.
func resultOf(o *model.Operation) kv.Data {
	if o.Completed.Data == nil {
		return kv.Data{}
	}
	if o.Completed.Phase != model.OK && !o.Completed.Data.Mismatch {
		return kv.Data{}
	}
	return *o.Completed.Data
}

// sourceOf returns the write of an entry that was read by a time, or nil.
func (l *writeLog) sourceOf(e kv.Entry, by time.Duration) (source *storeWrite) {
	for _, w := range l.byValue[keyValue{e.Key, e.Value}] {
		best := source == nil || w.Revision == e.Revision
		if w.Invoked.T <= by && best {
			source = w
		}
	}
	return source
}

// mayHaveMetDelete reports whether a swap that expected no key may have failed because of the marker of a delete.
func (l *writeLog) mayHaveMetDelete(swap *model.Operation) bool {
	result := resultOf(swap)
	namesValue := slices.ContainsFunc(l.byRevision[result.Revision], func(w *storeWrite) bool { return !w.Deleted })
	return result.Blind && !namesValue && l.mayHaveDeleted(swap.Invoked.Data.Key, swap.Completed.T)
}

// mayHaveDeleted reports whether a lease, or a delete of unknown revision, may have removed a key by a time.
func (l *writeLog) mayHaveDeleted(key string, by time.Duration) bool {
	return l.leased[key] || slices.ContainsFunc(l.deletes[key], func(w *storeWrite) bool {
		return w.Revision == 0 && w.Invoked.T <= by
	})
}

// at returns the last known change of a key up to a revision, or nil. certain is true if no unknown change can have
// followed it: either all changes of the key are known, or all revisions between the two are.
func (l *writeLog) at(key string, revision uint64) (change *storeWrite, certain bool) {
	changes := l.changes[key]
	n := sort.Search(len(changes), func(i int) bool { return changes[i].Revision > revision })
	if n == 0 {
		return nil, !l.vague[key]
	}
	change = changes[n-1]
	from, _ := slices.BinarySearch(l.revisions, change.Revision)
	to, known := slices.BinarySearch(l.revisions, revision)
	gapless := known && uint64(to-from) == revision-change.Revision
	return change, !l.vague[key] || gapless
}

// The check methods return what is wrong with a response that arrived at the time by, phrased as a predicate ("lacks
// …"), or "".

// checkEntry checks that a client wrote an entry, at its revision.
func (l *writeLog) checkEntry(e kv.Entry, by time.Duration) string {
	switch w := l.sourceOf(e, by); {
	case len(l.all) == 0:
	case w == nil:
		return fmt.Sprintf("has %q in %s, which no client had written there", e.Value, e.Key)
	case e.Revision > 0 && w.Revision > 0 && e.Revision != w.Revision:
		return fmt.Sprintf("has %q in %s as revision %d, but that write is revision %d",
			e.Value, e.Key, e.Revision, w.Revision)
	}
	return ""
}

// checkPresent checks an entry of a store that was at a revision. Unless exact is set, the store may also have been at
// a later revision.
func (l *writeLog) checkPresent(e kv.Entry, revision uint64, exact bool, by time.Duration) string {
	if wrong := l.checkEntry(e, by); wrong != "" {
		return wrong
	}
	if w := l.sourceOf(e, by); w != nil {
		e.Revision = cmp.Or(e.Revision, w.Revision)
	}
	switch change, _ := l.at(e.Key, revision); {
	case exact && e.Revision > revision:
		return fmt.Sprintf("has revision %d of %s in a store at revision %d", e.Revision, e.Key, revision)
	case e.Revision > 0 && change != nil && change.Revision > e.Revision:
		return fmt.Sprintf("has revision %d of %s, which revision %d replaced", e.Revision, e.Key, change.Revision)
	}
	return ""
}

// checkAbsent checks that a key may be absent at a revision.
func (l *writeLog) checkAbsent(key string, revision uint64, by time.Duration) string {
	change, certain := l.at(key, revision)
	mayBeDeleted := !certain && l.mayHaveDeleted(key, by)
	if change == nil || change.Deleted || mayBeDeleted {
		return ""
	}
	return fmt.Sprintf("lacks %s at revision %d, although revision %d wrote it", key, revision, change.Revision)
}

// checkSnapshot checks all entries of a store at a revision, which is 0 if the server did not report it.
func (l *writeLog) checkSnapshot(entries []kv.Entry, revision uint64, by time.Duration) string {
	present := make(map[string]bool, len(entries))
	for _, e := range entries {
		if present[e.Key] {
			return fmt.Sprintf("has %s twice", e.Key)
		}
		present[e.Key] = true
		if wrong := l.checkPresent(e, revision, revision > 0, by); wrong != "" {
			return wrong
		}
	}
	for _, key := range l.keys {
		if present[key] {
			continue
		}
		if wrong := l.checkAbsent(key, revision, by); wrong != "" {
			return wrong
		}
	}
	return ""
}

// answerEvidence describes what is wrong with the answer to an operation.
func answerEvidence(o *model.Operation, wrong string) verdict.Evidence {
	what := string(o.Invoked.Call)
	if asked := o.Invoked.Data; asked != nil && asked.Key != "" {
		what = describeWrite(o.Invoked)
	}
	return verdict.Evidence{
		T: o.Completed.T, Client: o.Invoked.Client, Op: o.Invoked.Op, Node: o.Completed.Node,
		Text: fmt.Sprintf("%s's %s, %s, %s", o.Invoked.Client, what, facts.Between(o.Invoked.T, o.Completed.T), wrong),
	}
}
