package checker

import (
	"testing"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
)

func TestAWriteStillUnderWayIsNotBlamed(t *testing.T) {
	s := persistentSketch().registers("a", instance(1, "1"), 10, 11).registers("b", instance(1, "2"), 12, 13).
		registers("d", instance(1, "3"), 13.5, 18).reads("c", "n1", model.ReadLinearizable, 14, 15, instance(1, "1"))
	evidence := s.judged(t, Linearizable).Evidence[0]
	require.Equal(t, "c", evidence.Client)
	require.Contains(t, evidence.Orders, " by b ")
	require.NotContains(t, evidence.Orders, " by d ")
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

func TestAConflictHasOnlyTheOperationsThatItNeeds(t *testing.T) {
	registered := func() *sketch {
		return persistentSketch().registers("a", instance(1, "1"), 1, 2).registers("a", instance(2, "1"), 3, 4).
			registers("b", instance(1, "2"), 5, 6)
	}
	read := func(version string) *sketch {
		return registered().reads("c", "n1", model.ReadLinearizable, 14, 15, instance(1, version), instance(2, "1"))
	}
	put := func() *sketch {
		return persistentSketch().writesStore(model.Put, "x", 1, 2, model.OK).shows(3, 4, "x").
			writesStore(model.Put, "a", 5, 6, model.OK)
	}
	for name, c := range map[string]struct {
		property Property
		sketch   *sketch
		// invoked are the seconds at which the operations began. The last is the culprit.
		invoked []int64
	}{
		"a stale list":      {Linearizable, read("1"), []int64{1, 5, 14}},
		"a made-up version": {Linearizable, read("9"), []int64{14}},
		"a stale value":     {KeysLinearizable, put().shows(7, 8, "a").shows(9, 10, "x"), []int64{1, 5, 9}},
		"a value that goes again": {KeysLinearizable,
			put().writesStore(model.Put, "b", 7, 8, model.Unknown).shows(9, 10, "b").shows(11, 12, "a"),
			[]int64{5, 7, 9, 11}},
		"two swaps of one value": {KeysLinearizable,
			persistentSketch().swaps("a", 1, 2, 0, 7, model.OK).swaps("b", 3, 4, 7, 8, model.OK).
				swaps("c", 5, 6, 8, 9, model.OK).swaps("d", 7, 8, 8, 10, model.OK),
			[]int64{3, 5, 7}},
	} {
		conflict := c.sketch.judged(t, c.property).Evidence[0].Conflict
		require.NotNil(t, conflict, name)
		var invoked []int64
		for i, o := range conflict.Operations {
			invoked = append(invoked, o.From/1e9)
			require.Equal(t, i == len(conflict.Operations)-1, o.Culprit, name)
		}
		require.Equal(t, c.invoked, invoked, name)
	}
}
