package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestANodeStartsOnlyOnAWorkingDisk(t *testing.T) {
	// refuses has a disk full from the start until a time, and n3 fail local reads from 40 s on.
	refuses := func(node string, until float64) *sketch {
		return ephemeralSketch(100).fault(run.KindFullDisk, 0, until).on(node).failsEach("n3", model.Query, 40, 50).
			allObserve(90, 100).tolerating(StartNeedsDisk)
	}
	checkExamples(t, Available, []example{
		{"it waits for its disk", refuses("n3", 55), Holds, "allowed: start-needs-disk"},
		{"that was repaired long ago", refuses("n3", 12), Violated, "at n3"},
		{"the disk is another node's", refuses("n1", 55), Violated, "at n3"},
		{"it has started", refuses("n3", 55).observes("n3", 5, 6), Violated, "at n3"},
		{"without the tolerance", refuses("n3", 55).tolerating(), Violated, "at n3"},
	})
}
