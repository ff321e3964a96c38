package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestRepeats(t *testing.T) {
	a, hidden := instance(1, "1"), instance(2, "1")
	hidden.Enabled = false
	pushedAt := func(times ...float64) *sketch {
		s := ephemeralSketch(60).registers("c1", a, 1, 1.1)
		for _, when := range times {
			s.pushed("s1", when, a)
		}
		return s
	}
	checkExamples(t, NoRepeat, []example{
		{"no repetition", pushedAt(2), Holds, "1 subscription"},
		{"one repetition", pushedAt(2, 20), Holds, ""},
		{"two repetitions", pushedAt(2, 20, 25), Violated, "at 2.000 s, 20.000 s and 25.000 s"},
		{"heartbeats explain nothing", pushedAt(2, 20, 25).heartbeats("c1", a, 5, 55), Violated, "the same list"},
		{"the first push follows the answer", pushedAt(10, 10.5, 25), Holds, ""},
		{"a change in between", pushedAt(2, 20, 30).pushed("s1", 25, sick(a)), Holds, ""},
		{"registered again", pushedAt(2, 20, 25).registers("c1", a, 24, 24.1), Holds, ""},
		{"a write may arrive at any time", pushedAt(2, 20, 25).mayRegister("c1", a, 9), Holds, ""},
		{"after a fault", pushedAt(2, 20, 25).fault(run.KindIsolate, 8, 10), Holds, ""},
		{"a hidden instance may change", pushedAt(2, 20, 25).registers("c2", hidden, 1, 1.1), Undecided, ""},
		{"settings may hide a change", pushedAt(2, 20, 25).sets(model.UpdateService, 1, 1), Undecided, ""},
		{"nobody subscribed", pushedAt(), Undecided, "no subscription"},
	})
}
