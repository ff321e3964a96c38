package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
)

// inspects adds a read of a node's replica, which has one key.
func (s *sketch) inspects(node string, from float64, revision uint64, value string) *sketch {
	return s.does("inspector", model.Inspect, node, from, from+0.1, model.OK, func(_, completed *model.Record) {
		completed.Data = &kv.Data{Revision: revision, Entries: []kv.Entry{{Key: "k", Value: value}}}
	})
}

// inspectsCreation adds a read of a replica at revision 9, whose key was created at a revision.
func (s *sketch) inspectsCreation(node string, created uint64) *sketch {
	return s.does("inspector", model.Inspect, node, 50, 50.1, model.OK, func(_, completed *model.Record) {
		completed.Data = &kv.Data{Revision: 9, Entries: []kv.Entry{{Key: "k", Value: "b", CreateRevision: created}}}
	})
}

func TestAlikeComparesTheRevisionsThatCreatedKeys(t *testing.T) {
	two := func() *sketch {
		return persistentSketch().fault("crash", 10, 20).inspectsCreation("n1", 4).inspectsCreation("n2", 4)
	}
	checkExamples(t, Alike, []example{
		{"all agree", two().inspectsCreation("n3", 4), Holds, "n1, n2 and n3"},
		{"one has another", two().inspectsCreation("n3", 7), Violated, "differ at the same revision"},
	})
}

// Faults last from 10 s to 20 s and have settled by 40 s.
func TestAlike(t *testing.T) {
	two := func() *sketch {
		return persistentSketch().fault("crash", 10, 20).inspects("n1", 50, 9, "b").inspects("n2", 50, 9, "b")
	}
	checkExamples(t, Alike, []example{
		{"all hold the same", two().inspects("n3", 50, 9, "b"), Holds, "n1, n2 and n3"},
		{"one holds something else", two().inspects("n3", 50, 9, "c"), Violated, "differ at the same revision"},
		{"one stays behind", two().inspects("n3", 60, 7, "a"), Violated, "n3 is at revision 7"},
		{"one is a moment behind", two().inspects("n3", 51, 7, "a"), Holds, ""},
		{"one catches up", two().inspects("n3", 60, 7, "a").inspects("n3", 70, 9, "b"), Holds, ""},
		{"one answers only before the end", two().inspects("n3", 30, 7, "a"), Undecided, "2 of 3 nodes"},
	})
}
