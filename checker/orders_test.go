package checker

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/base/linearizability"
	"muster/internal/testing/slow"
	"muster/model"
)

// TestFewOperationsProveAViolation damages one list of a correct history. The few operations must have no order, must
// need each of their lists, and must include the damaged one: leaving out made no violation up.
func TestFewOperationsProveAViolation(t *testing.T) {
	slow.Long(t)
	ample := func() *linearizability.Budget { return searchBudget(t.Context(), Bounds{Linearize: time.Hour}) }
	violated, explained := 0, 0
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 3))
		d := drawn{services: 1, keys: 1 + random.IntN(3), clients: 2 + random.IntN(4), operations: 80, unknown: 0.05}
		persistent := Input{History: linearizableHistory(random, d)}.indexed().record(false)
		steps := stepsOf(persistent, persistent.Services()[0], func(view) bool { return true })
		var lists []*step
		for i := range steps {
			if steps[i].reads {
				lists = append(lists, &steps[i])
			}
		}
		at := 3 + random.IntN(len(lists)-3)
		right := *lists[at]
		lists[at].listing = lists[at-1-random.IntN(3)].listing
		if search(steps, ample()) != linearizability.Unordered {
			continue
		}
		violated++
		few := smallest(steps, ample())
		require.Equal(t, linearizability.Unordered, plainSearch(few, ample()), "seed %d", seed)
		require.True(t, slices.ContainsFunc(few, func(s step) bool { return s.op == right.op }), "seed %d", seed)
		for i, s := range few {
			if s.reads {
				require.Equal(t, linearizability.Ordered, plainSearch(slices.Concat(few[:i], few[i+1:]), ample()),
					"seed %d", seed)
			}
		}
		if whyNoOrder(steps, ample()) != "" {
			explained++
		}
	}
	t.Logf("%d of %d violations are explained", explained, violated)
	require.Greater(t, violated, 40)
	require.Greater(t, explained, violated*9/10)
}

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
