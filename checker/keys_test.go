package checker

import (
	"strconv"
	"testing"

	"muster/model"
	"muster/model/kv"
)

// shows adds a read of the key k that shows a value, or nothing.
func (s *story) shows(from, to float64, values ...string) *story {
	return s.does("c2", model.Get, "", from, to, model.OK, func(invoked, completed *model.Record) {
		invoked.Data, completed.Data = &kv.Data{Key: "k"}, &kv.Data{Entries: []kv.Entry{}}
		for _, value := range values {
			completed.Data.Entries = append(completed.Data.Entries, kv.Entry{Key: "k", Value: value})
		}
	})
}

// swaps adds a write of the key k that expects a revision and gets another.
func (s *story) swaps(value string, from, to float64, expected, got uint64, phase model.Phase) *story {
	return s.does("c3", model.Swap, "", from, to, phase, func(invoked, completed *model.Record) {
		invoked.Data, completed.Data = &kv.Data{Key: "k", Value: value, Expect: &expected}, &kv.Data{Revision: got}
	})
}

// In the diagrams a and b are written, r reads, "- -" has no answer.
func TestKeysLinearizable(t *testing.T) {
	put := func() *story { return persistentStory().writesStore(model.Put, "a", 1, 2, model.OK) }
	putAgain := func(to float64, phase model.Phase) *story { return put().writesStore(model.Put, "b", 3, to, phase) }
	swapped := func() *story {
		return persistentStory().swaps("a", 1, 2, 0, 7, model.OK).swaps("b", 3, 4, 7, 8, model.OK)
	}
	unanswered := putAgain(4, model.OK)
	for i := range 40 {
		unanswered.writesStore(model.Put, strconv.Itoa(i), 5, 6, model.Unknown)
	}
	tell(t, KeysLinearizable, []chapter{
		// [a] [r]
		{"what was written is read", put().shows(3, 4, "a"), Holds, "1 read"},
		{"nothing is read", put().shows(3, 4), Violated, `c2 read "" of k`},
		// [a] [b  ]
		//      [r]
		{"while a value is replaced, the old one is read", putAgain(9, model.OK).shows(4, 5, "a"), Holds, ""},
		{"or the new one", putAgain(9, model.OK).shows(4, 5, "b"), Holds, ""},
		{"but not the new one first", putAgain(9, model.OK).shows(4, 5, "b").shows(6, 7, "a"),
			Violated, `c2 read "a" of k`},
		// [a] [b - -
		//               [r]
		{"a write without an answer comes late",
			putAgain(4, model.Unknown).shows(5, 6, "a").shows(7, 8, "b"), Holds, ""},
		{"and must not go again", putAgain(4, model.Unknown).shows(5, 6, "b").shows(7, 8, "a"), Violated, ""},
		{"a deleted key is gone", put().writesStore(model.Delete, "", 3, 4, model.OK).shows(5, 6), Holds, ""},
		{"a deleted key is read", put().writesStore(model.Delete, "", 3, 4, model.OK).shows(5, 6, "a"), Violated, ""},
		{"a swap of what is there", swapped().shows(5, 6, "b"), Holds, ""},
		{"two swaps of one", swapped().swaps("c", 5, 6, 7, 9, model.OK).shows(7, 8, "c"), Violated,
			"its swap of c to k is stored"},
		{"one of them refused", swapped().swaps("c", 5, 6, 7, 0, model.Fail).shows(7, 8, "b"), Holds, ""},
		{"one without an answer", swapped().swaps("c", 5, 6, 7, 0, model.Unknown).shows(7, 8, "b"), Holds, ""},
		{"many writes without an answer hide no old value", unanswered.shows(7, 8, "a"), Violated, `read "a"`},
		{"no reads", put(), Undecided, "nothing to order"},
	})
}
