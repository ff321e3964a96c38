package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"muster/model"
)

// fresh judges bounded staleness: a read must show what was written Bounds.Sync before it. Servers that let any replica
// answer promise no more. Revisions give the order of writes:
//
//	put a  [---]  revision 7
//	put b         [---]  revision 8
//	get                         [--]  revision 7: from the past, if b was acknowledged longer ago than the bound
func fresh(_ context.Context, in Input) Verdict {
	verdict := Verdict{Property: Fresh, Guarantee: fmt.Sprintf(
		"A read shows no past: whoever reads a key finds what was acknowledged %s before, or something newer.",
		bound(in.Bounds.Sync))}
	writes := map[string][]*model.Operation{} // acknowledged, by key, sorted by revision
	for _, o := range acknowledgedWrites(in) {
		if o.Completed.Data.Revision > 0 {
			writes[o.Invoked.Data.Key] = append(writes[o.Invoked.Data.Key], o)
		}
	}
	for _, of := range writes {
		slices.SortFunc(of, func(a, b *model.Operation) int {
			return cmp.Compare(a.Completed.Data.Revision, b.Completed.Data.Revision)
		})
	}
	reads, stale, longest := 0, 0, time.Duration(0)
	for _, read := range in.operations() {
		if read.Invoked.Call != model.Get || read.Completed.Phase != model.OK || read.Completed.Data == nil {
			continue
		}
		reads++
		key := read.Invoked.Data.Key
		missed := missedWrite(read, writes[key], in.Bounds.Sync)
		if missed == nil || read.Completed.Data.Revision == 0 && mayBeDeleted(in, read) {
			continue
		}
		stale++
		behind := read.Invoked.T - missed.Completed.T
		longest = max(longest, behind)
		verdict.Evidence = append(verdict.Evidence, Evidence{
			T: read.Completed.T, Client: read.Invoked.Client, Op: read.Invoked.Op, Node: read.Completed.Node,
			Text: fmt.Sprintf(
				"%s read %s at %s and got revision %d, though revision %d was acknowledged to %s at %s, %s before",
				read.Invoked.Client, key, seconds(read.Completed.T), read.Completed.Data.Revision,
				missed.Completed.Data.Revision, missed.Invoked.Client, seconds(missed.Completed.T), seconds(behind)),
		})
	}
	switch {
	case stale > 0:
		return verdict.violated("%d of %d reads show the past, up to %s old", stale, reads, seconds(longest))
	case reads == 0 || len(writes) == 0:
		return verdict.undecided("%s and writes to %s: there is nothing to compare",
			counted(reads, "read"), counted(len(writes), "key"))
	}
	return verdict.holds("%s of %s, none from the past", counted(reads, "read"), counted(len(writes), "key"))
}

// missedWrite returns the newest write that a read should have shown and did not; nil if it shows that or a newer one.
func missedWrite(read *model.Operation, writes []*model.Operation, bound time.Duration) *model.Operation {
	for _, write := range slices.Backward(writes) {
		if write.Completed.Data.Revision <= read.Completed.Data.Revision {
			return nil
		}
		if write.Completed.T+bound <= read.Invoked.T {
			return write
		}
	}
	return nil
}

// mayBeDeleted reports whether a key that a read did not find may have been deleted by then.
func mayBeDeleted(in Input, read *model.Operation) bool {
	return slices.ContainsFunc(in.operations(), func(o *model.Operation) bool {
		return o.Invoked.Call == model.Delete && o.Completed.Phase != model.Fail && o.Invoked.T < read.Completed.T &&
			o.Invoked.Data.Key == read.Invoked.Data.Key
	})
}
