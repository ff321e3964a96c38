package checker

import (
	"context"
	"os"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model/run"
)

// allocatedByJudging returns how many bytes it takes to judge, measure and tell a run of a length, in which a node is
// isolated a number of times.
func allocatedByJudging(t *testing.T, lasts float64, cuts int) float64 {
	a := instance(1, "1")
	s := ephemeralSketch(lasts).registers("c1", a, 1, 2).heartbeats("c1", a, 5, lasts).allObserve(3, lasts, a)
	gap := (lasts - 50) / float64(cuts)
	for i := range cuts {
		from := 10 + gap*float64(i)
		s.fault(run.KindIsolate, from, from+gap/2).registers("c1", a, from+gap/8, from+gap/4)
	}
	in := s.input()
	expected := map[Property]Outcome{Converged: Holds, NoLoss: Holds, NoGhost: Holds, Available: Holds}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	judged := derive(t.Context(), in, expected)
	runtime.ReadMemStats(&after)
	require.Len(t, judged.Figures.Cuts, cuts)
	return float64(after.TotalAlloc - before.TotalAlloc)
}

func TestJudgingIsLinear(t *testing.T) {
	usual := allocatedByJudging(t, 100, 30)
	require.Less(t, allocatedByJudging(t, 100, 300), 11*usual, "ten times the steps")
	require.Less(t, allocatedByJudging(t, 1000, 30), 11*usual, "ten times the length")
}

func TestInterruptedJudgingStoresNothing(t *testing.T) {
	s := persistentSketch().registers("c1", instance(1, "1"), 1, 2).lists("c2", 3, 4, instance(1, "1"))
	s.in.Run.Expect = map[string]string{string(Linearizable): string(Holds)}
	folder := written(t, s, map[string]any{"name": "a scenario"})
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()

	_, _, err := JudgeFolder(interrupted, folder)
	require.ErrorIs(t, err, context.Canceled)
	_, err = ReadVerdicts(folder)
	require.ErrorIs(t, err, os.ErrNotExist)
}
