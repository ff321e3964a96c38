package stores

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// Fresh judges bounded staleness: a read must show what was written Bounds.Sync before it. Servers that let any replica
// answer promise no more. Revisions give the order of writes:
//
//	put a  [---]  revision 7
//	put b         [---]  revision 8
//	get                         [--]  revision 7: stale, if b was acknowledged longer ago than the bound
func Fresh(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Fresh, Guarantee: fmt.Sprintf(
		"Reads are not stale: a read of a key returns the last write acknowledged at least %s earlier, or a newer one.",
		words.Bound(in.Bounds.Sync))}
	log := writeLogOf(in, model.Get)
	writes := map[string][]*storeWrite{} // acknowledged, by key
	for _, w := range log.all {
		ordered := w.Revision > 0 || w.Deleted
		if w.acknowledged() && ordered {
			writes[w.Key] = append(writes[w.Key], w)
		}
	}
	type keyAtNode struct{ key, node string }
	var delays incident.Tracker[keyAtNode]
	var invented []verdict.Evidence
	reads, stale, longest := 0, 0, time.Duration(0)
	for _, read := range in.Operations() {
		if read.Invoked.Call != model.Get || read.Completed.Phase != model.OK || read.Completed.Data == nil {
			continue
		}
		reads++
		key := read.Invoked.Data.Key
		for _, e := range read.Completed.Data.Entries {
			e.Key, e.Revision = key, cmp.Or(read.Completed.Data.Revision, e.Revision)
			if wrong := log.checkEntry(e, read.Completed.T); wrong != "" {
				invented = append(invented, answerEvidence(read, wrong))
			}
		}
		missed := missedWrite(read, writes[key], log, in.Bounds.Sync)
		of := keyAtNode{key, read.Completed.Node}
		if missed == nil {
			delays.Right(of, read.Completed.T)
			continue
		}
		stale++
		behind := read.Invoked.T - missed.Completed.T
		longest = max(longest, behind)
		what := fmt.Sprintf("revision %d", missed.Revision)
		if missed.Deleted {
			what = "a delete"
		}
		result.Evidence = append(result.Evidence, verdict.Evidence{
			T: read.Completed.T, Client: read.Invoked.Client, Op: read.Invoked.Op, Node: read.Completed.Node,
			Text: fmt.Sprintf(
				"%s read %s at %s and got revision %d, although %s was acknowledged to %s at %s, %s earlier",
				read.Invoked.Client, key, words.Seconds(read.Completed.T), read.Completed.Data.Revision,
				what, missed.Invoked.Client, words.Seconds(missed.Completed.T), words.Seconds(behind)),
		})
		delays.Behind(of, incident.After(in, "a write", missed.Completed.T, facts.BoundSync), "served old values",
			result.Evidence[stale-1])
	}
	result.Incidents = delays.Incidents()
	for _, e := range invented {
		result.Incidents = append(result.Incidents, incident.Of(verdict.Wrong, e))
	}
	switch {
	case stale > 0:
		return conclude.Violated(result, verdict.CauseStale, "%d of %d reads are stale by up to %s", stale, reads,
			words.Seconds(longest))
	case len(invented) > 0:
		result.Evidence = invented
		return conclude.Violated(result, verdict.CauseWrongData, "%d of %d reads differ from what was written",
			len(invented), reads)
	case reads == 0 || len(writes) == 0:
		return conclude.Undecided(result, verdict.CauseNothingToJudge,
			"the run has %s and writes to %s, so there is nothing to compare",
			words.Counted(reads, "read"), words.Counted(len(writes), "key"))
	}
	return conclude.Holds(result, "%s of %s, none stale", words.Counted(reads, "read"),
		words.Counted(len(writes), "key"))
}

// missedWrite returns the latest write that a read should have shown and did not; nil if it shows that or a newer one.
func missedWrite(read *model.Operation, writes []*storeWrite, log *writeLog, bound time.Duration) *storeWrite {
	key, revision := read.Invoked.Data.Key, read.Completed.Data.Revision
	shown, _ := log.at(key, revision)
	for _, write := range slices.Backward(writes) {
		var missed bool
		switch {
		case write.Completed.T+bound > read.Invoked.T:
		case revision == 0:
			missed = !write.Deleted && !log.leased[key] && !mayBeDeleted(write, log, read.Completed.T)
		case write.Revision > 0:
			missed = write.Revision > revision
		default: // a delete without a revision, which only time orders
			missed = shown != nil && shown.Revision == revision && !shown.mayFollow(write.Operation)
		}
		if missed {
			return write
		}
	}
	return nil
}

// mayBeDeleted reports whether a delete invoked no later than by may have followed an acknowledged write.
func mayBeDeleted(write *storeWrite, log *writeLog, by time.Duration) bool {
	for _, d := range slices.Backward(log.deletes[write.Key]) {
		if d.Invoked.T <= by && d.mayFollow(write.Operation) {
			return true
		}
	}
	return false
}
