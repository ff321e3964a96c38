package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model/run"
)

func TestOneLeader(t *testing.T) {
	afterN1 := func(node, state string, term float64) *sketch {
		return persistentSketch().logs(1, "n1", run.EventRaftState, map[string]any{"state": "leader", "term": 2.0}).
			logs(5, node, run.EventRaftState, map[string]any{"state": state, "term": term})
	}
	checkExamples(t, OneLeader, []example{
		{"another leads the next term", afterN1("n2", "leader", 3), Holds, "2 terms"},
		{"another leads the same term", afterN1("n2", "leader", 2),
			Violated, "n2 became leader in term 2, in which n1 was"},
		{"another stands in it", afterN1("n2", "candidate", 2), Holds, "1 term"},
		{"the leader says so again", afterN1("n1", "leader", 2), Holds, "1 term"},
		{"nobody logs", persistentSketch(), Undecided, "no node logged"},
	})
}
