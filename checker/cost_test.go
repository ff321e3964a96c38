package checker

import (
	"context"
	"os"
	"runtime"
	"testing"
	"time"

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
	allocated, judged := allocatedBy(t, s)
	require.Equal(t, cuts, judged.Figures.Paths.Periods)
	return allocated
}

// allocatedBy returns how many bytes it takes to judge and measure a sketch, and the result.
func allocatedBy(t *testing.T, s *sketch) (float64, Judged) {
	in := s.input()
	expected := map[Property]Outcome{Converged: Holds, NoLoss: Holds, NoGhost: Holds, Available: Holds}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	judged := derive(t.Context(), in, expected)
	runtime.ReadMemStats(&after)
	return float64(after.TotalAlloc - before.TotalAlloc), judged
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

// Each fault leaves an expiry watch behind, and a slow link also a slowdown.
func TestJudgingIsLinearInFaultsThatTheClusterRecoversFrom(t *testing.T) {
	allocated := func(faults int) float64 {
		a, lasts := instance(1, "1"), 50*float64(faults+1)
		s := ephemeralSketch(lasts).registers("c1", a, 1, 2).allObserve(lasts-5, lasts)
		for i := range faults {
			from := 10 + 50*float64(i)
			s.fault(run.KindIsolate, from, from+1).fault(run.KindSlowLink, from+2, from+3)
			s.in.Plan.Injections[2*i+1].Delay = time.Millisecond
		}
		allocated, _ := allocatedBy(t, s)
		return allocated
	}
	require.Less(t, allocated(600), 13*allocated(60), "long slices are copied more often while they grow")
}

func TestAnInterruptDoesNotWaitForTheComputation(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	_, err := Interruptibly(ctx, func() (int, error) {
		interrupt()
		<-t.Context().Done()
		return 0, nil
	})
	require.ErrorIs(t, err, context.Canceled)
}
