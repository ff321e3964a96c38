package checker

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"muster/checker/internal/stores"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
)

// hears adds a watch, and one of its answers each second.
func (s *sketch) hears(asked kv.Data, answers ...kv.Data) *sketch {
	s.does("watcher", model.Watch, "", 1, 100, model.OK, func(invoked, completed *model.Record) {
		invoked.Data, completed.Data = &asked, &kv.Data{}
	})
	for i, answer := range answers {
		s.records = append(s.records, model.Record{
			T: at(float64(2 + i)), Client: "watcher", Op: s.op, Phase: model.Event, Call: model.Watched, Data: &answer,
		})
	}
	return s
}

// watches adds a watch that starts at a revision, and whose responses deliver the given revisions of the key k.
func (s *sketch) watches(from uint64, answers ...[]uint64) *sketch {
	data := make([]kv.Data, len(answers))
	for i, revisions := range answers {
		for _, revision := range revisions {
			data[i].Entries = append(data[i].Entries, kv.Entry{Key: "k", Value: "v", Revision: revision})
		}
	}
	return s.hears(kv.Data{Revision: from}, data...)
}

// putsAt adds a write that was acknowledged as a revision.
func (s *sketch) putsAt(revision uint64) *sketch {
	return s.does("c1", model.Put, "", 1, 2, model.OK, func(invoked, completed *model.Record) {
		invoked.Data, completed.Data = &kv.Data{Store: "orders", Key: "k", Value: "v"}, &kv.Data{Revision: revision}
	})
}

func TestWatched(t *testing.T) {
	receives := func(from uint64, answers ...[]uint64) *sketch { return persistentSketch().watches(from, answers...) }
	checkExamples(t, Watched, []example{
		{"each change once, in order", receives(5, []uint64{5, 6}, []uint64{7}).putsAt(6), Holds,
			"1 subscription received 3 changes"},
		{"nothing was delivered", receives(5), Undecided, ""},
		{"too old", receives(5, []uint64{4}), Violated, "precedes the start revision of its watch (resumable)"},
		{"back in time", receives(5, []uint64{5, 8}, []uint64{7}), Violated, "(ordered)"},
		{"back in time within an answer", receives(5, []uint64{8, 7}), Violated, ""},
		{"one change twice", receives(5, []uint64{5}, []uint64{5}), Violated, "(unique)"},
		{"an acknowledged write is left out", receives(5, []uint64{5}, []uint64{7}).putsAt(6), Violated,
			"(reliable)"},
		{"the first one is left out", receives(5, []uint64{7}).putsAt(5), Violated,
			"a write at its start (resumable)"},
		{"one is left out that another watch told", receives(5, []uint64{5, 7}).watches(6, []uint64{6}), Violated,
			"(reliable)"},
		{"it came before what was asked for", receives(5, []uint64{5}, []uint64{7}).putsAt(4), Holds, ""},
		{"it may still come", receives(5, []uint64{5}).putsAt(6).fault("isolate", 3, 90), Holds, ""},
		{"it never comes", receives(5, []uint64{5}).putsAt(6), Violated, "falls silent"},
		{"it does not come after a fault", receives(5, []uint64{5}).putsAt(6).fault("isolate", 3, 30), Violated,
			"(live)"},
		{"TCP may still be waiting", receives(5, []uint64{5}).putsAt(6).fault("isolate", 3, 50), Holds, ""},
		{"the next watch goes on behind the last", receives(5, []uint64{5, 6}).watches(7, []uint64{7}), Holds,
			"2 subscriptions received 3 changes"},
	})
}

func TestWatchedInDetail(t *testing.T) {
	of := func(entries ...kv.Entry) kv.Data { return kv.Data{Entries: entries} }
	upTo := func(revision uint64) kv.Data { return kv.Data{Revision: revision} }
	receives := func(answers ...kv.Data) *sketch {
		return persistentSketch().hears(kv.Data{Revision: 5, Detailed: true}, answers...)
	}
	then := func(revision uint64, previous string, created bool) kv.Entry {
		return kv.Entry{Key: "k", Value: "b", Revision: revision, Previous: previous, Created: created}
	}
	k := kv.Entry{Key: "k", Value: "a", Revision: 5, Created: true}
	j := kv.Entry{Key: "j", Value: "x", Revision: 5, Created: true}
	gone := kv.Entry{Key: "k", Revision: 6, Deleted: true, Previous: "a"}
	onlyK := kv.Data{Key: "k", Revision: 5}
	compacted := receives(of(k, then(6, "", false))).does("c1", model.Compact, "", 1, 2, model.Unknown,
		func(invoked, _ *model.Record) { invoked.Data = &kv.Data{Revision: 6} })
	checkExamples(t, Watched, []example{
		{"a key's life", receives(of(k, j), upTo(5), of(gone, then(7, "", true))), Holds, ""},
		{"a revision in two answers", receives(of(k), of(j)), Violated, "(atomic)"},
		{"progress too early", receives(of(k), upTo(6), of(gone)), Violated, "(bookmarkable)"},
		{"progress past what never comes", receives(of(k), upTo(6)).putsAt(6), Violated, "(bookmarkable)"},
		{"progress goes back", receives(of(k), upTo(7), upTo(6)), Violated, "goes backwards"},
		{"progress stands", receives(of(k), upTo(7), upTo(7)), Holds, ""},
		{"a watch of one key", receives(of(k, j)).hears(onlyK, of(k, gone)), Holds, ""},
		{"it tells of another", receives().hears(onlyK, of(j)), Violated, "(filtered)"},
		{"a wrong previous value", receives(of(k, then(6, "z", false))), Violated, "(previous)"},
		{"it may be of a change that nobody knows", receives(of(k, then(7, "z", false))), Holds, ""},
		{"no previous value", receives(of(k, then(6, "", false))), Violated, "(previous)"},
		{"it may have been compacted", compacted, Holds, ""},
		{"created, though it was there", receives(of(k, then(6, "a", true))), Violated, "(created)"},
		{"not created, though it was gone", receives(of(k, gone, then(7, "", false))), Violated, "(created)"},
		{"another value than was written", receives(of(k)).putsAt(5), Violated, "differs"},
		{"a deletion is skipped", receives(of(k, gone)).watches(6, []uint64{7}), Violated, "a deletion at its start"},
	})
}

// Findings recognize their bugs by these subjects.
func TestWatchedSubjects(t *testing.T) {
	receives := func(answers ...uint64) *sketch { return persistentSketch().watches(5, answers) }
	gone := kv.Data{Entries: []kv.Entry{{Key: "k", Revision: 6, Deleted: true}}}
	deleted := persistentSketch().hears(kv.Data{Revision: 6}, gone)
	for subject, s := range map[string]*sketch{
		"resumable/too-old":         receives(4),
		"resumable/missed-write":    receives(7).putsAt(5),
		"resumable/missed-deletion": deleted.watches(6, []uint64{7}),
		"reliable/skipped":          receives(5, 7).putsAt(6),
		"ordered, unique":           receives(5, 8, 8, 7),
	} {
		assert.Equal(t, subject, stores.Watched(t.Context(), s.input().indexed()).Subject)
	}
}
