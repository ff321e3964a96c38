package checker

import (
	"testing"

	. "muster/checker/verdict"
)

func TestAClientsCallsWithoutAPauseKeepTheirOrder(t *testing.T) {
	a := instance(1, "a")
	returns := func(client string) *sketch {
		return persistentSketch().registers("c1", a, 1, 2).deregisters("c1", a, 10, 11).registers(client, a, 11, 12).
			lists("c3", 20, 21).allObserve(30, 100)
	}
	reads := func(client string) *sketch {
		return persistentSketch().registers("c1", a, 1, 2).lists(client, 2, 3).allObserve(30, 100, a)
	}
	for _, property := range []Property{Linearizable, Durable} {
		checkExamples(t, property, []example{
			{"its second write is lost", returns("c1"), Violated, ""},
			{"another client's write may be concurrent", returns("c2"), Holds, ""},
			{"its read misses its write", reads("c1"), Violated, ""},
			{"another client's read may be concurrent", reads("c2"), Holds, ""},
		})
	}
}
