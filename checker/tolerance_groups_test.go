package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestADiskFaultJustAfterAStartIsACountedTolerance(t *testing.T) {
	// stuck has n1 restarted at 11 s, its disk full from a time until 60 s, and its reads failing meanwhile.
	stuck := func(full float64, tolerances ...Tolerance) *sketch {
		return ephemeralSketch(100).fault(run.KindKill, 10, 11).step(run.KindRestart, 11, "n1").
			fault(run.KindFullDisk, full, 60).failsEach("n1", model.Query, 40, 50).allObserve(90, 100).
			tolerating(tolerances...)
	}
	checkExamples(t, Available, []example{
		{"during the start", stuck(11.1, EarlyDiskFault), Holds, "1 case allowed: early-disk-fault"},
		{"without the tolerance", stuck(11.1), Violated, "at n1"},
		{"after the start", stuck(13, EarlyDiskFault), Violated, "at n1"},
	})
}
