package checker

import (
	"testing"
	"time"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
)

// callsStore adds an operation on a store that takes a second.
func (s *sketch) callsStore(call model.Call, from float64, phase model.Phase, asked, answer kv.Data) *sketch {
	return s.does("c1", call, "", from, from+1, phase, func(invoked, completed *model.Record) {
		invoked.Data, completed.Data = &asked, &answer
	})
}

// operatesOn adds an operator's call about a node.
func (s *sketch) operatesOn(node string, call model.Call, from float64, phase model.Phase) *sketch {
	return s.does("operator", call, node, from, from+1, phase, func(_, completed *model.Record) { completed.Node = "" })
}

func storeAt(revision uint64, entries ...kv.Entry) kv.Data {
	return kv.Data{Revision: revision, Entries: entries}
}

// Revision 2 puts k. A transaction then writes k and l.
func TestTransactions(t *testing.T) {
	old := kv.Entry{Key: "k", Value: "v", Revision: 2}
	k, l := kv.Entry{Key: "k", Value: "a", Revision: 3}, kv.Entry{Key: "l", Value: "b", Revision: 3}
	history := func(phase model.Phase, readsAt uint64, answer, end kv.Data) *sketch {
		return persistentSketch().putsAt(2).callsStore(model.Transact, 5, phase, storeAt(readsAt, k, l), answer).
			callsStore(model.Range, 50, model.OK, kv.Data{}, end)
	}
	none, whole := kv.Data{}, storeAt(3, k, l)
	checkExamples(t, KeysLinearizable, []example{
		{"it reads the revision before its own", history(model.OK, 0, storeAt(3, old), whole), Holds, ""},
		{"it misses a key", history(model.OK, 0, storeAt(3), whole), Violated, "lacks k at revision 2"},
		{"it reads the past", history(model.OK, 1, storeAt(3), whole), Holds, ""},
		{"it reads the present instead", history(model.OK, 1, storeAt(3, old), whole), Violated, "at revision 1"},
		{"unanswered, and whole", history(model.Unknown, 0, none, whole), Holds, ""},
		{"unanswered, and lost", history(model.Unknown, 0, none, storeAt(2, old)), Holds, ""},
		{"unanswered, and torn", history(model.Unknown, 0, none, storeAt(3, k)), Violated, "lacks l at revision 3"},
		{"refused, but applied", history(model.Fail, 1, none, whole), Violated, ""},
	})
	checkExamples(t, Stored, []example{
		{"whole", history(model.OK, 0, storeAt(3, old), whole), Holds, ""},
		{"torn", history(model.OK, 0, storeAt(3, old), storeAt(3, k)), Violated, "of a to k and b to l"},
	})
}

func TestBatchesOfMessages(t *testing.T) {
	first := kv.Entry{Key: "k", Value: "v", Revision: 1}
	a, b := kv.Entry{Key: "k", Value: "a", Revision: 2}, kv.Entry{Key: "l", Value: "b", Revision: 3}
	history := func(phase model.Phase, end ...kv.Entry) *sketch {
		return persistentSketch().writesStore(model.Publish, "v", 1, 2, model.OK).
			callsStore(model.PublishBatch, 5, phase, storeAt(0, a, b), storeAt(3)).
			callsStore(model.Consume, 50, model.OK, kv.Data{}, storeAt(0, end...))
	}
	checkExamples(t, Stored, []example{
		{"whole", history(model.OK, first, a, b), Holds, ""},
		{"lost", history(model.OK, first), Violated, "1 of 2"},
		{"unanswered, and lost", history(model.Unknown, first), Holds, ""},
		{"unanswered, and torn", history(model.Unknown, first, a), Violated, "another message of its batch"},
	})
}

func TestOperatorsOfStores(t *testing.T) {
	removed := func(phase model.Phase) *sketch {
		return persistentSketch().operatesOn("n3", model.RemoveMember, 1, phase)
	}
	two := func(phase model.Phase) *sketch {
		return removed(phase).inspects("n1", 50, 9, "b").inspects("n2", 50, 9, "b")
	}
	checkExamples(t, Alike, []example{
		{"a removed node is silent", two(model.OK), Holds, "n1 and n2"},
		{"one that may be removed is behind", two(model.Unknown).inspects("n3", 60, 7, "a"), Holds, ""},
		{"the removal was refused", two(model.Fail).inspects("n3", 60, 7, "a"), Violated, "n3 is at revision 7"},
		{"another node is behind", two(model.OK).inspects("n2", 60, 7, "a"), Violated, "n2 is at revision 7"},
		{"a removed node has wrong data", two(model.OK).inspects("n3", 60, 9, "c"), Violated, "differ"},
	})
	silentAt := func(node string) *sketch {
		return removed(model.OK).putsAt(5).watches(5, []uint64{5}).
			does("other", model.Watch, node, 1, 100, model.OK, func(invoked, _ *model.Record) {
				invoked.Data = &kv.Data{Revision: 5}
			})
	}
	checkExamples(t, Watched, []example{
		{"a watch at a removed node is silent", silentAt("n3"), Holds, ""},
		{"one at a member is", silentAt("n2"), Violated, "falls silent"},
	})
	lingers := func(moved float64, phase model.Phase) *sketch {
		lease := kv.Data{TTL: 10 * time.Second, Entries: []kv.Entry{{Key: "k"}}}
		return persistentSketch().callsStore(model.Grant, 1, model.OK, lease, kv.Data{Lease: 7}).
			operatesOn("n2", model.TransferLeader, moved, phase).
			readsStore(model.Range, "", 5, "a").readsStore(model.Range, "", 50, "a").readsStore(model.Range, "", 95)
	}
	checkExamples(t, Leased, []example{
		{"a handover restarts the TTL", lingers(45, model.OK), Holds, ""},
		{"a refused one does not", lingers(45, model.Fail), Violated, "still has keys"},
		{"nor does an old one", lingers(3, model.OK), Violated, "still has keys"},
	})
}
