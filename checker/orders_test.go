package checker

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestAWriteStillUnderWayIsNotBlamed(t *testing.T) {
	s := persistentSketch().registers("a", instance(1, "1"), 10, 11).registers("b", instance(1, "2"), 12, 13).
		registers("d", instance(1, "3"), 13.5, 18).reads("c", "n1", model.ReadLinearizable, 14, 15, instance(1, "1"))
	text := narrativeOf(s, Linearizable)
	require.Contains(t, text, "acknowledged b's registration")
	require.Contains(t, text, "The list that n1 returned to c at 15.0 s had another version of it.")
}

// Two deregistrations cannot explain an instance that disappears three times. Only the search finds that.
func TestEvidenceNamesWhatAListLacks(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	s := persistentSketch().writes("c0", model.Register, b, 0.1, 0.2, model.OK).
		writes("c1", model.Register, a, 1, 30, model.OK).writes("c2", model.Register, a, 1, 30, model.OK).
		writes("c3", model.Register, a, 1, 30, model.OK).
		writes("c4", model.Deregister, a, 1, 30, model.OK).writes("c5", model.Deregister, a, 1, 30, model.OK)
	for at := 2.0; at < 14; at += 4 {
		s.reads("r", "n1", model.ReadLinearizable, at, at+1, a, b)
		s.reads("r", "n1", model.ReadLinearizable, at+2, at+3, b)
	}
	checkExamples(t, Linearizable, []example{
		{"the list has another", s, Violated, "this one, which lacks 10.0.0.1:80"},
	})
}
