package simtestcore

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/search/cases"
	"muster/model/run"
)

var nodes = []string{"n1", "n2", "n3", "n4", "n5"}

func space(maximum int) Space {
	return Space{
		Lasts: 30 * time.Second, Groups: []Group{{Machines: nodes, MaxAffected: maximum, Own: []run.Kind{"compact"}}},
		Programs: append(slices.Clone(nodes), "bystander"), Clients: []string{"c1"}, Kinds: append(Kinds(), "compact"),
	}
}

func TestDrawnFaultsKeepToTheirSpace(t *testing.T) {
	for _, maximum := range []int{2, 5} {
		s, drawn, widest := space(maximum), map[run.Kind]bool{}, 0
		for seed := range uint64(300) {
			random := rand.New(rand.NewPCG(seed, 0))
			faults := s.Draw(random)
			require.Equal(t, faults, s.Draw(rand.New(rand.NewPCG(seed, 0))))
			if seed%2 == 0 {
				faults = s.Vary(random, faults, AimFault{10 * time.Second, "n2"})
			}
			for i, f := range faults {
				drawn[f.Kind] = true
				require.True(t, i == 0 || faults[i-1].At <= f.At)
				require.Equal(t, f.Kind.Lasts(), f.Until > f.At, f)
				require.LessOrEqual(t, max(f.At, f.Until), s.Lasts)
				require.Subset(t, slices.Concat(s.Programs, s.Clients), f.Machines())
				require.Subset(t, Roles(nodes...), f.On)
				faulty := slices.Clone(f.Targets)
				for _, earlier := range faults[:i] {
					if earlier.Until > f.At {
						faulty = append(faulty, earlier.Targets...)
					}
				}
				slices.Sort(faulty)
				widest = max(widest, len(slices.Compact(faulty)))
			}
		}
		require.Equal(t, maximum, widest)
		require.Len(t, drawn, len(s.Kinds))
	}
}

func TestLongOutagesLastForMinutes(t *testing.T) {
	s, long := space(5), 0
	s.Lasts, s.Long, s.Kinds = 5*time.Minute, true, []run.Kind{run.KindIsolate}
	for seed := range uint64(100) {
		faults := s.Draw(rand.New(rand.NewPCG(seed, 0)))
		if slices.ContainsFunc(faults, func(f cases.Fault) bool { return f.Until-f.At > time.Minute }) {
			long++
		}
	}
	require.Greater(t, long, 75)
}

func TestVaryAims(t *testing.T) {
	s := space(5)
	s.Kinds = []run.Kind{run.KindPause}
	before := []cases.Fault{{At: time.Second, Until: 2 * time.Second}, {At: 4 * time.Second, Until: 5 * time.Second}}
	faults := s.Vary(rand.New(rand.NewPCG(1, 0)), before, AimFault{3 * time.Second, "n4"})
	require.Equal(t, before[0], faults[0])
	require.Equal(t, 3*time.Second, faults[1].At)
	require.Equal(t, Roles("n4"), faults[1].On)
}
