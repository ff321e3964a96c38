package checker

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
)

// readsInTurn has a client read each list in turn, from second 50 on, at alternating nodes.
func (s *sketch) readsInTurn(client string, lists ...[]model.Instance) *sketch {
	for i, listed := range lists {
		s.reads(client, fmt.Sprint("n", 1+i%2), model.ReadLocal, 50+float64(i), 50.1+float64(i), listed...)
	}
	return s
}

func TestMonotonicReads(t *testing.T) {
	a, b := instance(1, "a"), instance(1, "b")
	none, first, second := []model.Instance{}, []model.Instance{a}, []model.Instance{b}
	both := func(s *sketch) *sketch { return s.registers("w", a, 1, 2).registers("w", b, 3, 4) }
	open := func() *sketch { return persistentSketch().mayRegister("w", a, 1).registers("w", b, 3, 4) }
	checkExamples(t, MonotonicReads, []example{
		{"stale but in order", both(persistentSketch()).readsInTurn("c", none, first, first, second), Holds,
			"4 reads showed 2 changes in order; clients switched nodes 3 times"},
		{"an older version", both(persistentSketch()).readsInTurn("c", second, first), Violated,
			"which had already read a later state from n1 at 50.100 s"},
		{"catching up counts once", both(persistentSketch()).readsInTurn("c", second, first, second), Violated,
			"1 time in 3 reads"},
		{"another client is behind", both(persistentSketch()).readsInTurn("c", second).readsInTurn("d", none, first),
			Holds, ""},
		{"back to before the registration", both(persistentSketch()).readsInTurn("c", first, none), Violated, ""},
		{"deregistered", both(persistentSketch()).deregisters("w", b, 5, 6).readsInTurn("c", first, none), Holds, ""},
		{"back to before the deregistration",
			both(persistentSketch()).deregisters("w", b, 5, 6).readsInTurn("c", first, none, second), Violated, ""},
		{"a write of unknown outcome lands late", open().readsInTurn("c", second, first), Holds, ""},
		{"it cannot land twice", open().readsInTurn("c", first, second, first), Violated, ""},
		{"expired", both(ephemeralSketch(100)).readsInTurn("c", second, none), Holds, ""},
		{"expired and registered again",
			both(ephemeralSketch(100)).registers("w", b, 40, 41).readsInTurn("c", second, none, second), Holds, ""},
		{"gone and back without a write", both(ephemeralSketch(100)).readsInTurn("c", second, none, second),
			Violated, ""},
		{"an older version after an expiry", both(ephemeralSketch(100)).readsInTurn("c", second, none, first),
			Violated, ""},
		{"nothing changes", both(persistentSketch()).readsInTurn("c", none, none), Undecided, "no client saw"},
	})
}

// A session that reads the writes in order passes, however far it lags. Replacing any of its reads with an earlier
// state of the instance than the read before it showed is a violation.
func TestMonotonicReadsFindsSeededCorruptions(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		ephemeral := seed%2 == 0
		states := [][]model.Instance{{}}
		for i := range 20 {
			if len(states[i]) > 0 && random.IntN(4) == 0 {
				states = append(states, nil)
			} else {
				states = append(states, []model.Instance{instance(1, fmt.Sprint("v", i))})
			}
		}
		judged := func(positions []int) Verdict {
			s := newSketch("service", ephemeral, 100)
			for i, state := range states[1:] {
				if state == nil {
					s.deregisters("w", instance(1, ""), float64(i), float64(i)+0.5)
				} else {
					s.registers("w", state[0], float64(i), float64(i)+0.5)
				}
			}
			var lists [][]model.Instance
			for _, position := range positions {
				lists = append(lists, states[position])
			}
			return s.readsInTurn("c", lists...).judged(t, MonotonicReads)
		}
		positions := make([]int, 15)
		for i := range positions {
			positions[i] = random.IntN(len(states))
		}
		slices.Sort(positions)
		require.Equal(t, Holds, judged(positions).Outcome, "seed %d", seed)
		corruptions := 0
		for i := 1; i < len(positions); i++ {
			before := positions[i-1]
			for older := range before {
				// An absence does not show which deregistration, or expiry, it stems from.
				if len(states[older]) == 0 || len(states[before]) == 0 {
					continue
				}
				corrupt := slices.Clone(positions)
				corrupt[i] = older
				corruptions++
				require.Equal(t, Violated, judged(corrupt).Outcome, "seed %d: positions %v", seed, corrupt)
			}
		}
		require.Positive(t, corruptions, "seed %d", seed)
	}
}
