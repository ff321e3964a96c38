package stores

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
	"muster/model/words"
)

// Stored judges whether acknowledged writes survive: every message of a stream, and the last write of every key. It
// checks the last full read at each node that answered:
//
//	publish a  [---]  acknowledged
//	publish b  [------ - -  no answer
//	the end               a, or a and b, at every node; without a is wrong
//
// A later write may hide the loss of an earlier one from that read, but not from the revisions: a store that lost a
// write hands out its revision again, and a swap skips the revision that it should have found.
func Stored(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Stored, Guarantee: fmt.Sprintf(
		"An acknowledged write is never lost: from %s after the last fault, a full read returns every acknowledged "+
			"message in order, the last value written to each key, and nothing else.",
		words.Bound(in.Bounds.Converge))}
	writes := acknowledgedWrites(in)
	if len(writes) == 0 {
		return conclude.Undecided(result, verdict.CauseNothingToJudge,
			"no write was acknowledged, so there is nothing to check")
	}
	log, last := writeLogOf(in), lastReads(in)
	reused := log.misnumbered(horizonOf(writes))
	overwritten := log.lostUpdates()
	if len(last)+len(reused)+len(overwritten) == 0 {
		if why := reach.Unsettled(in, reach.TimesOf(in).AgreedAt); why.Exists() {
			return conclude.UndecidedBy(result, why)
		}
		return conclude.Undecided(result, verdict.CauseUnobserved,
			"no full read succeeded after %s, when recovery must be complete, so losses cannot be detected",
			words.Seconds(reach.TimesOf(in).AgreedAt))
	}
	missing := map[*model.Operation]int{} // in how many of the last reads
	judged, absent := 0, 0
	var behind []verdict.Incident // the replicas that lack only their latest writes
	for _, read := range last {
		if read.Completed.Data.Absent {
			absent++
		}
		finds, lacked, holes := newFinding(read), 0, read.Completed.Data.Absent
		for _, write := range writes {
			if write.Completed.T > read.Invoked.T {
				continue
			}
			judged++
			if finds.lacks(write, log) {
				missing[write]++
				lacked++
				holes = holes || finds.newest >= resultOf(write).Revision
			}
		}
		if lacked > 0 {
			result.Evidence = append(result.Evidence, verdict.Evidence{
				T: read.Completed.T, Client: read.Invoked.Client, Op: read.Invoked.Op, Node: read.Completed.Node,
				Text: foundIn(read, lacked),
			})
			if !holes {
				deadline := incident.After(in, "the last fault", reach.TimesOf(in).HealedAt, facts.BoundConverge)
				behind = append(behind, deadline.Missed("lacked acknowledged writes",
					result.Evidence[len(result.Evidence)-1], read.Completed.T, false))
			}
		}
	}
	if len(missing) == 0 {
		result.Evidence = reused
		if len(reused) > 0 {
			return conclude.Violated(result, verdict.CauseWrongRevision,
				"acknowledged writes are gone: %s got a revision that the store had already used",
				words.Counted(len(reused), "later write"))
		}
		result.Evidence = overwritten
		if len(overwritten) > 0 {
			return conclude.Violated(result, verdict.CauseLostUpdate,
				"acknowledged writes are gone: %s succeeded although the key had changed",
				words.Counted(len(overwritten), "swap"))
		}
		result.Evidence = strayEntries(last, log)
		if len(result.Evidence) > 0 {
			return conclude.Violated(result, verdict.CauseWrongData, "%d of %s differ from what was written",
				len(result.Evidence), words.Counted(len(last), "final read"))
		}
		if judged == 0 {
			return conclude.Undecided(result, verdict.CauseUnobserved, "all writes came after the final reads")
		}
		return conclude.Holds(result, "%s acknowledged, and all found in the final reads by %s",
			words.Counted(len(writes), "write"), readersOf(last))
	}
	onlyBehind := len(behind) == len(result.Evidence) && len(reused)+len(overwritten) == 0
	var lost []*model.Operation
	everywhere := 0
	for _, write := range writes {
		if missing[write] > 0 {
			lost = append(lost, write)
		}
		if missing[write] == len(last) {
			everywhere++
		}
	}
	result.Evidence = append(result.Evidence, lostWrite(lost[0]))
	if len(lost) > 1 {
		result.Evidence = append(result.Evidence, lostWrite(lost[len(lost)-1]))
	}
	switch {
	case absent == len(last):
		return conclude.Violated(result, verdict.CauseWrongScope,
			"%d of %d acknowledged writes are gone, along with the store itself: the servers report that %q does not "+
				"exist",
			len(lost), len(writes), last[0].Invoked.Data.Store)
	case everywhere == 0:
		if onlyBehind {
			result.Incidents = behind
		}
		return conclude.Violated(result, verdict.CauseDiverged,
			"%d of %d acknowledged writes are missing at some nodes but not at others: the replicas have diverged",
			len(lost), len(writes))
	}
	return conclude.Violated(result, verdict.CauseMissing, "%d of %d acknowledged writes are gone", len(lost),
		len(writes))
}

// acknowledgedWrites returns the acknowledged writes to stores, in the order of invocation.
func acknowledgedWrites(in history.Input) []*model.Operation {
	var writes []*model.Operation
	for _, o := range in.Operations() {
		kind, ok := facts.KindOf(o.Invoked)
		if ok && kind == facts.StoreWrite && o.Completed.Phase == model.OK && o.Invoked.Data != nil {
			writes = append(writes, o)
		}
	}
	return writes
}

// lastReads returns each node's last full read after faults have settled, in the order of invocation. If the server
// does not identify itself, reads are grouped by client.
func lastReads(in history.Input) []*model.Operation {
	settled := reach.TimesOf(in).AgreedAt
	last := map[string]*model.Operation{}
	for _, o := range in.Operations() {
		fullRange := o.Invoked.Call == model.Range && o.Invoked.Data != nil && o.Invoked.Data.Key == ""
		everything := o.Invoked.Call == model.Consume || fullRange
		if everything && o.Completed.Phase == model.OK && o.Completed.Data != nil && o.Invoked.T >= settled {
			last[cmp.Or(o.Completed.Node, o.Invoked.Client)] = o
		}
	}
	var reads []*model.Operation
	for _, name := range facts.SortedKeys(last, strings.Compare) {
		reads = append(reads, last[name])
	}
	slices.SortStableFunc(reads, func(a, b *model.Operation) int { return cmp.Compare(a.Invoked.T, b.Invoked.T) })
	return reads
}

// strayEntries returns evidence for each full read with an entry that matches no write or is out of order.
func strayEntries(reads []*model.Operation, log *writeLog) (evidence []verdict.Evidence) {
	for _, read := range reads {
		found, stream := read.Completed.Data, read.Invoked.Call == model.Consume
		var wrong string
		if !stream && found.Revision > 0 {
			wrong = log.checkSnapshot(found.Entries, found.Revision, read.Completed.T)
		}
		var previous uint64
		for _, e := range found.Entries {
			if stream && e.Revision > 0 && e.Revision <= previous {
				wrong = cmp.Or(wrong, fmt.Sprintf("has message %d after message %d", e.Revision, previous))
			}
			wrong, previous = cmp.Or(wrong, log.checkEntry(e, read.Completed.T)), e.Revision
		}
		wrong = cmp.Or(wrong, tornBatch(read, log))
		if wrong != "" {
			evidence = append(evidence, answerEvidence(read, wrong))
		}
	}
	return evidence
}

// tornBatch says which message of a batch is missing from a read that has another, or returns "".
func tornBatch(read *model.Operation, log *writeLog) string {
	found := newFinding(read)
	has := func(e kv.Entry) bool { return found.values[keyValue{e.Key, e.Value}] }
	for _, w := range log.all {
		if w.Invoked.Call == model.PublishBatch && w.Completed.T < read.Invoked.T && !has(w.Entry) &&
			slices.ContainsFunc(w.Invoked.Data.Entries, has) {
			return fmt.Sprintf("lacks %q, but has another message of its batch", w.Value)
		}
	}
	return ""
}

// finding indexes the result of a full read.
type finding struct {
	values   map[keyValue]bool
	keys     map[string]kv.Entry
	answered time.Duration
	// newest is the highest revision among the entries.
	newest uint64
}

func newFinding(read *model.Operation) finding {
	f := finding{map[keyValue]bool{}, map[string]kv.Entry{}, read.Completed.T, 0}
	for _, entry := range read.Completed.Data.Entries {
		f.values[keyValue{entry.Key, entry.Value}] = true
		f.keys[entry.Key], f.newest = entry, max(f.newest, entry.Revision)
	}
	return f
}

// lacks reports whether an acknowledged write is certainly lost, rather than overwritten or deleted.
func (f finding) lacks(write *model.Operation, log *writeLog) bool {
	return slices.ContainsFunc(entriesWritten(write.Invoked), func(e kv.Entry) bool {
		return f.lacksEntry(write, e, log)
	})
}

func (f finding) lacksEntry(write *model.Operation, asked kv.Entry, log *writeLog) bool {
	deletes := write.Invoked.Call == model.Delete
	entry, there := f.keys[asked.Key]
	switch {
	case deletes && !there, !deletes && f.values[keyValue{asked.Key, asked.Value}]:
		return false
	case write.Invoked.Call == model.Publish, write.Invoked.Call == model.PublishBatch:
		return true
	}
	candidates := log.deletes[asked.Key]
	if there {
		candidates = log.byValue[keyValue{entry.Key, entry.Value}]
	}
	return !slices.ContainsFunc(candidates, func(other *storeWrite) bool {
		return other.Invoked.T <= f.answered && other.mayFollow(write)
	})
}

// describeWrite names a write to a store: "put of a to orders.2", "delete of orders.2".
func describeWrite(invoked model.Record) string {
	if entries := invoked.Data.Entries; len(entries) > 0 {
		var parts []string
		for _, e := range entries {
			parts = append(parts, e.Value+" to "+e.Key)
		}
		return fmt.Sprintf("%s of %s", invoked.Call, words.ListOf(parts))
	}
	if invoked.Data.Value == "" {
		return fmt.Sprintf("%s of %s", invoked.Call, invoked.Data.Key)
	}
	return fmt.Sprintf("%s of %s to %s", invoked.Call, invoked.Data.Value, invoked.Data.Key)
}

func lostWrite(write *model.Operation) verdict.Evidence {
	return verdict.Evidence{
		T: write.Completed.T, Client: write.Invoked.Client, Op: write.Invoked.Op, Node: write.Completed.Node,
		Text: fmt.Sprintf("%s got an acknowledgement at %s of its %s, as number %d", write.Invoked.Client,
			words.Seconds(write.Completed.T), describeWrite(write.Invoked), resultOf(write).Revision),
	}
}

// foundIn describes a full read and how many acknowledged writes it lacked.
func foundIn(read *model.Operation, lacked int) string {
	text := fmt.Sprintf("%s read everything at %s", read.Invoked.Client, words.Seconds(read.Completed.T))
	if read.Completed.Node != "" {
		text += " from " + read.Completed.Node
	}
	if read.Completed.Data.Absent {
		return fmt.Sprintf("%s: %q does not exist", text, read.Invoked.Data.Store)
	}
	return fmt.Sprintf("%s: %d found, %s missing",
		text, len(read.Completed.Data.Entries), words.Counted(lacked, "acknowledged write"))
}

// readersOf names the nodes, or else the clients, whose last reads were judged.
func readersOf(last []*model.Operation) string {
	var names []string
	for _, read := range last {
		names = append(names, cmp.Or(read.Completed.Node, read.Invoked.Client))
	}
	slices.Sort(names)
	return words.ListOf(names)
}
