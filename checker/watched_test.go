package checker

import (
	"testing"

	"muster/model"
	"muster/model/kv"
)

// watches adds a watch from a revision on, and an answer each second that tells of those revisions.
func (s *story) watches(from uint64, answers ...[]uint64) *story {
	s.does("watcher", model.Watch, "", 1, 100, model.OK, func(invoked, completed *model.Record) {
		invoked.Data, completed.Data = &kv.Data{Store: "orders", Revision: from}, &kv.Data{}
	})
	op := s.op
	for i, revisions := range answers {
		told := &kv.Data{}
		for _, revision := range revisions {
			told.Entries = append(told.Entries, kv.Entry{Key: "k", Revision: revision})
		}
		s.records = append(s.records, model.Record{
			T: at(float64(2 + i)), Client: "watcher", Op: op, Phase: model.Event, Call: model.Watched, Data: told,
		})
	}
	return s
}

// putsAt adds a write that was acknowledged as a revision.
func (s *story) putsAt(revision uint64) *story {
	return s.does("c1", model.Put, "", 1, 2, model.OK, func(invoked, completed *model.Record) {
		invoked.Data, completed.Data = &kv.Data{Store: "orders", Key: "k", Value: "v"}, &kv.Data{Revision: revision}
	})
}

func TestWatched(t *testing.T) {
	told := func(from uint64, answers ...[]uint64) *story { return persistentStory().watches(from, answers...) }
	tell(t, Watched, []chapter{
		{"each change once, in order", told(5, []uint64{5, 6}, []uint64{7}).putsAt(6), Holds,
			"1 subscription told of 3 changes"},
		{"two keys in one revision", told(5, []uint64{5, 5}, []uint64{7}), Holds, ""},
		{"nothing was told", told(5), Undecided, ""},
		{"older than asked for", told(5, []uint64{4}), Violated, "1 change told wrongly or left out, of 1"},
		{"back in time", told(5, []uint64{5, 8}, []uint64{7}), Violated, ""},
		{"back in time within an answer", told(5, []uint64{8, 7}), Violated, ""},
		{"one revision in two answers", told(5, []uint64{5}, []uint64{5}), Violated, ""},
		{"an acknowledged write is left out", told(5, []uint64{5}, []uint64{7}).putsAt(6), Violated, ""},
		{"it came before what was asked for", told(5, []uint64{5}, []uint64{7}).putsAt(4), Holds, ""},
		{"it may still come", told(5, []uint64{5}).putsAt(6), Holds, ""},
		{"the next watch goes on behind the last", told(5, []uint64{5, 6}).watches(7, []uint64{7}), Holds,
			"2 subscriptions told of 3 changes"},
	})
}
