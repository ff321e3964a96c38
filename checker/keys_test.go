package checker

import (
	"strconv"
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
)

// shows adds a read of the key k that shows a value, or nothing.
func (s *sketch) shows(from, to float64, values ...string) *sketch {
	return s.does("c2", model.Get, "", from, to, model.OK, func(invoked, completed *model.Record) {
		invoked.Data, completed.Data = &kv.Data{Key: "k"}, &kv.Data{Entries: []kv.Entry{}}
		for _, value := range values {
			completed.Data.Entries = append(completed.Data.Entries, kv.Entry{Key: "k", Value: value})
		}
	})
}

// swaps adds a write of the key k that expects a revision and gets another.
func (s *sketch) swaps(value string, from, to float64, expected, got uint64, phase model.Phase) *sketch {
	return s.does("c3", model.Swap, "", from, to, phase, func(invoked, completed *model.Record) {
		invoked.Data, completed.Data = &kv.Data{Key: "k", Value: value, Expect: &expected}, &kv.Data{Revision: got}
	})
}

// In the diagrams a and b are written, r reads, "- -" has no answer.
func TestKeysLinearizable(t *testing.T) {
	put := func() *sketch { return persistentSketch().writesStore(model.Put, "a", 1, 2, model.OK) }
	putAgain := func(to float64, phase model.Phase) *sketch { return put().writesStore(model.Put, "b", 3, to, phase) }
	swapped := func() *sketch {
		return persistentSketch().swaps("a", 1, 2, 0, 7, model.OK).swaps("b", 3, 4, 7, 8, model.OK)
	}
	unanswered := putAgain(4, model.OK)
	for i := range 40 {
		unanswered.writesStore(model.Put, strconv.Itoa(i), 5, 6, model.Unknown)
	}
	checkExamples(t, KeysLinearizable, []example{
		// [a] [r]
		{"what was written is read", put().shows(3, 4, "a"), Holds, "1 read"},
		{"nothing is read", put().shows(3, 4), Violated, `c2 read "" from k`},
		// [a] [b  ]
		//      [r]
		{"while a value is replaced, the old one is read", putAgain(9, model.OK).shows(4, 5, "a"), Holds, ""},
		{"or the new one", putAgain(9, model.OK).shows(4, 5, "b"), Holds, ""},
		{"but not the new one first", putAgain(9, model.OK).shows(4, 5, "b").shows(6, 7, "a"),
			Violated, `c2 read "a" from k`},
		// [a] [b - -
		//               [r]
		{"a write without an answer comes late",
			putAgain(4, model.Unknown).shows(5, 6, "a").shows(7, 8, "b"), Holds, ""},
		{"and must not go again", putAgain(4, model.Unknown).shows(5, 6, "b").shows(7, 8, "a"), Violated, ""},
		{"a deleted key is gone", put().writesStore(model.Delete, "", 3, 4, model.OK).shows(5, 6), Holds, ""},
		{"a deleted key is read", put().writesStore(model.Delete, "", 3, 4, model.OK).shows(5, 6, "a"), Violated, ""},
		{"a swap of what is there", swapped().shows(5, 6, "b"), Holds, ""},
		{"two swaps of one", swapped().swaps("c", 5, 6, 7, 9, model.OK).shows(7, 8, "c"), Violated,
			"acknowledgement of its swap of c to k"},
		{"one of them refused", swapped().swaps("c", 5, 6, 7, 0, model.Fail).shows(7, 8, "b"), Holds, ""},
		{"one without an answer", swapped().swaps("c", 5, 6, 7, 0, model.Unknown).shows(7, 8, "b"), Holds, ""},
		{"many writes without an answer hide no old value", unanswered.shows(7, 8, "a"), Violated, `read "a"`},
		{"no reads", put(), Undecided, "nothing to order"},
	})
}

// answers adds an operation on a store that takes a second.
func (s *sketch) answers(call model.Call, from float64, asked, answer kv.Data) *sketch {
	return s.does("c4", call, "", from, from+1, model.OK, func(invoked, completed *model.Record) {
		invoked.Data, completed.Data = &asked, &answer
	})
}

// refuses adds a swap of the key k that fails with an error.
func (s *sketch) refuses(from float64, expected uint64, why string) *sketch {
	return s.does("c4", model.Swap, "", from, from+1, model.Fail, func(invoked, completed *model.Record) {
		invoked.Data, completed.Error = &kv.Data{Key: "k", Value: "x", Expect: &expected}, why
	})
}

func TestARefusedCreateMayHaveMetADelete(t *testing.T) {
	k := kv.Data{Key: "k"}
	deleted := func() *sketch {
		return persistentSketch().answers(model.Put, 1, kv.Data{Key: "k", Value: "a"}, kv.Data{Revision: 7}).
			answers(model.Delete, 3, k, kv.Data{Blind: true})
	}
	refused := func(s *sketch, answer kv.Data) *sketch {
		answer.Mismatch = true
		return s.does("c4", model.Swap, "", 5, 6, model.Fail, func(invoked, completed *model.Record) {
			invoked.Data = &kv.Data{Key: "k", Value: "x", Expect: new(uint64)}
			completed.Data = &answer
		}).shows(7, 8)
	}
	checkExamples(t, KeysLinearizable, []example{
		{"it names the marker", refused(deleted(), kv.Data{Blind: true, Revision: 8}), Holds, ""},
		{"it names the deleted value", refused(deleted(), kv.Data{Blind: true, Revision: 7}), Violated, ""},
		{"nothing was deleted", refused(persistentSketch(), kv.Data{Blind: true, Revision: 8}), Violated, ""},
		{"the server has no markers", refused(deleted(), kv.Data{}), Violated, ""},
	})
}

// The key k gets the value a as revision 7, and is read.
func TestKeysWithRevisions(t *testing.T) {
	const mismatch = "refused: k has another revision"
	k, j := kv.Data{Key: "k"}, kv.Data{Key: "j", Value: "b"}
	a := []kv.Entry{{Key: "k", Value: "a", Revision: 7}}
	put := func() *sketch {
		return persistentSketch().answers(model.Put, 1, kv.Data{Key: "k", Value: "a"}, kv.Data{Revision: 7}).
			shows(3, 4, "a")
	}
	mayWrite := func(call model.Call, value string) *sketch {
		return put().writesStore(call, value, 5, 6, model.Unknown)
	}
	deleted := func() *sketch { return put().answers(model.Delete, 5, k, kv.Data{Revision: 8}) }
	crowded := put()
	for i := range 40 {
		crowded.writesStore(model.Put, strconv.Itoa(i), 5, 6, model.Unknown).
			writesStore(model.Delete, "", 5, 6, model.Unknown)
	}
	checkExamples(t, KeysLinearizable, []example{
		{"a later write has a higher revision", put().answers(model.Put, 5, j, kv.Data{Revision: 9}), Holds, ""},
		{"or a lower one", put().answers(model.Put, 5, j, kv.Data{Revision: 6}), Violated, "showed revision 7"},
		{"a concurrent write has a lower one", put().answers(model.Put, 1, j, kv.Data{Revision: 6}), Holds, ""},
		{"or the same", put().answers(model.Put, 1, j, kv.Data{Revision: 7}), Violated, "is revision 7, the same as"},
		{"a range is current", put().answers(model.Range, 5, kv.Data{}, kv.Data{Revision: 7, Entries: a}), Holds, ""},
		{"a range is stale", put().answers(model.Range, 5, kv.Data{}, kv.Data{Revision: 6}), Violated, "in a range"},
		{"a wrong compare fails", put().refuses(5, 0, mismatch), Holds, ""},
		{"a right compare fails", put().refuses(5, 7, mismatch), Violated, "k is not at revision 7"},
		{"a follower refuses a swap", put().refuses(5, 7, "refused: node is not the leader"), Holds, ""},
		{"an unanswered put explains a failed compare", mayWrite(model.Put, "b").refuses(7, 7, mismatch), Holds, ""},
		{"but then the old value is gone", mayWrite(model.Put, "b").refuses(7, 7, mismatch).shows(9, 10, "a"),
			Violated, ""},
		{"and the key is there", mayWrite(model.Put, "b").refuses(7, 7, mismatch).shows(9, 10), Violated, ""},
		{"an unanswered delete explains both", mayWrite(model.Delete, "").refuses(7, 7, mismatch).shows(9, 10),
			Holds, ""},
		{"but only once", mayWrite(model.Delete, "").shows(7, 8).writesStore(model.Put, "b", 9, 10, model.OK).
			shows(11, 12), Violated, ""},
		{"many unanswered writes hide nothing", crowded.refuses(7, 7, mismatch).shows(9, 10, "a"), Violated, ""},
		{"a delete misses its key", put().answers(model.Delete, 5, k, kv.Data{}), Violated, "found nothing"},
		{"its server does not say", put().answers(model.Delete, 5, k, kv.Data{Blind: true}).shows(7, 8), Holds, ""},
		{"a delete finds an absent key", deleted().answers(model.Delete, 7, k, kv.Data{Revision: 9, Found: true}),
			Violated, "found the key"},
		{"every delete has a revision", deleted().answers(model.Delete, 7, k, kv.Data{Revision: 9}), Holds, ""},
	})
}
