package checker

import (
	"testing"

	. "muster/checker/verdict"
)

func TestAWriteMayRestoreAListBetweenTwoPolls(t *testing.T) {
	// returns has the instance deregistered at 19 s and registered at 28 s. The polls of n1 pause until 29 s.
	returns := func(pause float64) *sketch {
		s := ephemeralSketch(60).deregisters("c1", subject, 19, 19.1).registers("c1", subject, 28, 28.1).
			allObserve(0, 19, subject).observes("n1", 19, pause, subject).observes("n2", 20, 28).observes("n3", 20, 28)
		return s.allObserve(29, 60, subject).tolerating(UnseenChange)
	}
	checkExamples(t, Converged, []example{
		{"no poll shows the difference for long", returns(21), Holds, "allowed: unseen-change"},
		{"the polls show it", returns(27), Violated, "n1"},
		{"without the tolerance", returns(21).tolerating(), Violated, "n1"},
	})
}
