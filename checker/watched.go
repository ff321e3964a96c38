package checker

import (
	"context"
	"fmt"

	"muster/model"
	"muster/model/kv"
)

// watched judges whether watches tell of what happened. Each is asked for changes from a revision on:
//
//	watch from 5   5 6 6 8 …   told, in order
//	               3           older than asked for
//	               6 5, 6 6    back in time; twice in two answers
//	               6 8         a gap, if somebody's write was acknowledged as 7
func watched(_ context.Context, in Input) Verdict {
	verdict := Verdict{Property: Watched,
		Guarantee: "A watch tells of each change from the revision on that it was asked " +
			"for, once and in order: none is older than asked for, none comes twice or behind a newer one, and none is left out."}
	watches := map[watchKey]*watch{}
	var order []watchKey
	told, wrong := 0, 0
	complain := func(r *model.Record, format string, arguments ...any) {
		if wrong++; wrong <= mostWatchEvidence {
			evidence := Evidence{T: r.T, Client: r.Client, Op: r.Op, Text: fmt.Sprintf(format, arguments...)}
			verdict.Evidence = append(verdict.Evidence, evidence)
		}
	}
	for i := range in.History.Records {
		r := &in.History.Records[i]
		key := watchKey{r.Client, r.Op}
		switch {
		case r.Data == nil:
		case r.Call == model.Watch && r.Phase == model.Invoke:
			watches[key] = &watch{from: r.Data.Revision, told: map[uint64]bool{}}
			order = append(order, key)
		case r.Call == model.Watched && watches[key] != nil:
			told += len(r.Data.Entries)
			if text := watches[key].tell(r.Data.Entries); text != "" {
				complain(r, "%s, which watches from revision %d on, was told at %s %s",
					r.Client, watches[key].from, seconds(r.T), text)
			}
		}
	}
	for _, write := range acknowledgedWrites(in) {
		revision := write.Completed.Data.Revision
		if write.Invoked.Call == model.Delete || revision == 0 {
			continue // one that finds nothing to delete changes nothing
		}
		for _, key := range order {
			if w := watches[key]; w.from <= revision && revision < w.last && !w.told[revision] {
				complain(&write.Completed,
					"%s was told up to revision %d, but not that revision %d is %s's write of %s to %s",
					key.client, w.last, revision, write.Invoked.Client,
					write.Invoked.Data.Value, write.Invoked.Data.Key)
			}
		}
	}
	switch {
	case told == 0:
		return verdict.undecided("no watch was told of anything")
	case wrong > 0:
		return verdict.violated("%s told wrongly or left out, of %d", counted(wrong, "change"), told)
	}
	return verdict.holds("%s told of %s", counted(len(order), "subscription"), counted(told, "change"))
}

type watchKey struct {
	client string
	op     int64
}

// watch is what one has told so far.
type watch struct {
	from uint64 // the revision that was asked for
	last uint64 // the newest revision that was told
	told map[uint64]bool
}

// mostWatchEvidence is how many wrong changes a verdict names.
const mostWatchEvidence = 5

// tell takes in one answer, and returns what is wrong with it.
func (w *watch) tell(entries []kv.Entry) (wrong string) {
	before := w.last
	for _, e := range entries {
		switch {
		case wrong != "":
		case e.Revision < w.from:
			wrong = fmt.Sprintf("of revision %d (%s), which is older", e.Revision, e.Key)
		case e.Revision < w.last:
			wrong = fmt.Sprintf("of revision %d (%s) after revision %d", e.Revision, e.Key, w.last)
		case e.Revision == before:
			wrong = fmt.Sprintf("of revision %d (%s) in two answers", e.Revision, e.Key)
		}
		w.last = max(w.last, e.Revision)
		w.told[e.Revision] = true
	}
	return wrong
}
