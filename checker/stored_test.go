package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
)

// writesStore adds a write to a store: of a message, or of the key k.
func (s *sketch) writesStore(call model.Call, value string, from, to float64, phase model.Phase) *sketch {
	return s.does("c1", call, "", from, to, phase, func(invoked, completed *model.Record) {
		invoked.Data, completed.Data = &kv.Data{Store: "orders", Key: "k", Value: value}, &kv.Data{}
	})
}

// readsStore adds a read of everything, answered by a node, that finds those values of the key k.
func (s *sketch) readsStore(call model.Call, node string, from float64, values ...string) *sketch {
	return s.does("reader", call, node, from, from+0.1, model.OK, func(invoked, completed *model.Record) {
		invoked.Data, completed.Data = &kv.Data{Store: "orders"}, &kv.Data{Entries: []kv.Entry{}}
		for _, value := range values {
			completed.Data.Entries = append(completed.Data.Entries, kv.Entry{Key: "k", Value: value})
		}
	})
}

// findsNoStore adds a read whose response says that the store does not exist.
func (s *sketch) findsNoStore(from float64) *sketch {
	return s.does("reader", model.Consume, "", from, from+0.1, model.OK, func(invoked, completed *model.Record) {
		invoked.Data, completed.Data = &kv.Data{Store: "orders"}, &kv.Data{Absent: true}
	})
}

// Faults last from 10 s to 20 s and have settled by 40 s.
func TestStored(t *testing.T) {
	crashed := func() *sketch { return persistentSketch().fault("crash", 10, 20) }
	messages := func() *sketch {
		return crashed().writesStore(model.Publish, "a", 1, 2, model.OK).
			writesStore(model.Publish, "b", 3, 4, model.Unknown).
			writesStore(model.Publish, "c", 5, 6, model.OK)
	}
	checkExamples(t, Stored, []example{
		{"all messages are there", messages().readsStore(model.Consume, "n1", 50, "a", "c"), Holds,
			"2 writes acknowledged"},
		{"so is one without an answer", messages().readsStore(model.Consume, "n1", 50, "a", "b", "c"), Holds, ""},
		{"the last message is gone", messages().readsStore(model.Consume, "n1", 50, "a", "b"), Violated,
			"1 of 2 acknowledged writes are gone"},
		{"the stream is gone", messages().findsNoStore(50), Violated,
			`with the store itself: the servers report that "orders" does not exist`},
		{"one node lacks a message", messages().readsStore(model.Consume, "n1", 50, "a", "c").
			readsStore(model.Consume, "n2", 50, "a"), Violated, "missing at some nodes"},
		{"a node lacked a message at first", messages().readsStore(model.Consume, "n1", 45, "a").
			readsStore(model.Consume, "n1", 50, "a", "c"), Holds, ""},
		{"messages were missing while the fault lasted", messages().readsStore(model.Consume, "n1", 15),
			Undecided, "after 40.000 s"},
		{"a message after the last read", crashed().readsStore(model.Consume, "n1", 50).
			writesStore(model.Publish, "a", 60, 61, model.OK), Undecided, ""},
		{"nothing was acknowledged", crashed().writesStore(model.Publish, "a", 1, 2, model.Unknown).
			readsStore(model.Consume, "n1", 50), Undecided, "nothing to check"},

		{"a key holds its last value",
			crashed().writesStore(model.Put, "a", 1, 2, model.OK).writesStore(model.Put, "b", 3, 4, model.OK).
				readsStore(model.Range, "n1", 50, "b"), Holds, ""},
		{"a key is back at an older value",
			crashed().writesStore(model.Put, "a", 1, 2, model.OK).writesStore(model.Put, "b", 3, 4, model.OK).
				readsStore(model.Range, "n1", 50, "a"), Violated, "1 of 2"},
		{"a key is gone",
			crashed().writesStore(model.Put, "a", 1, 2, model.OK).readsStore(model.Range, "n1", 50), Violated, ""},
		{"a key was deleted",
			crashed().writesStore(model.Put, "a", 1, 2, model.OK).writesStore(model.Delete, "", 3, 4, model.OK).
				readsStore(model.Range, "n1", 50), Holds, ""},
		{"a deleted key is back",
			crashed().writesStore(model.Put, "a", 1, 2, model.OK).writesStore(model.Delete, "", 3, 4, model.OK).
				readsStore(model.Range, "n1", 50, "a"), Violated, "of its delete of k, as number"},
		{"a deleted key is back without a value",
			crashed().writesStore(model.Delete, "", 3, 4, model.OK).readsStore(model.Range, "n1", 50, ""),
			Violated, ""},
		{"a swap replaces the write that it expects",
			crashed().puts(1, 2, 4).puts(2, 3, 5).swaps("b", 2, 3, 5, 6, model.OK).
				readsStore(model.Range, "n1", 50, "b"), Holds, ""},
		{"a swap replaces a later write",
			crashed().puts(1, 2, 4).puts(2, 3, 5).swaps("b", 2, 3, 4, 6, model.OK).
				readsStore(model.Range, "n1", 50, "b"), Violated, "1 swap succeeded although the key had changed"},
		{"a swap creates a key that exists",
			crashed().puts(1, 2, 4).swaps("b", 3, 4, 0, 6, model.OK).readsStore(model.Range, "n1", 50, "b"),
			Violated, "1 swap"},
		{"a swap creates a key that may have been deleted",
			crashed().puts(1, 2, 4).writesStore(model.Delete, "", 2, 3, model.Unknown).swaps("b", 3, 4, 0, 6, model.OK).
				readsStore(model.Range, "n1", 50, "b"), Holds, ""},
		{"an older write of unknown outcome came late",
			crashed().writesStore(model.Put, "a", 1, 2, model.Unknown).writesStore(model.Put, "b", 3, 4, model.OK).
				readsStore(model.Range, "n1", 50, "a"), Holds, ""},
	})
}

// gets adds a read of the key k that shows a revision, 0 for none.
func (s *sketch) gets(from float64, revision uint64) *sketch {
	return s.does("c2", model.Get, "", from, from+0.1, model.OK, func(invoked, completed *model.Record) {
		invoked.Data, completed.Data = &kv.Data{Key: "k"}, &kv.Data{Revision: revision}
	})
}

// puts adds an acknowledged write of the key k that got a revision.
func (s *sketch) puts(from, to float64, revision uint64) *sketch {
	return s.does("c1", model.Put, "", from, to, model.OK, func(invoked, completed *model.Record) {
		invoked.Data, completed.Data = &kv.Data{Key: "k", Value: "v"}, &kv.Data{Revision: revision}
	})
}

// What was written 5 s ago must be there.
func TestFresh(t *testing.T) {
	twice := func() *sketch { return persistentSketch().puts(1, 2, 7).puts(10, 11, 8) }
	checkExamples(t, Fresh, []example{
		{"the newest", twice().gets(20, 8), Holds, "1 read"},
		{"a newer one, of somebody who got no answer", twice().gets(20, 9), Holds, ""},
		{"the one before, soon after", twice().gets(14, 7), Holds, ""},
		{"the one before, too long after", twice().gets(17, 7), Violated, "stale by up to 6.000 s"},
		{"before the write came back", twice().gets(10.5, 7), Holds, ""},
		{"nothing, though it was written", twice().gets(20, 0), Violated, "revision 8 was acknowledged to c1"},
		{"nothing, after somebody deleted it",
			twice().writesStore(model.Delete, "", 12, 13, model.Unknown).gets(20, 0), Holds, ""},
		{"no reads", twice(), Undecided, ""},
	})
}
