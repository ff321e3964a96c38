package pool

import (
	"context"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// An input may depend on the results so far, so their number must not depend on which calls are slow.
func TestOrderedIsIndependentOfTiming(t *testing.T) {
	for _, c := range []struct {
		workers, ahead int
		// seen is the number of results before each input.
		seen []int
	}{
		{0, 3, []int{0, 1, 2, 3, 4, 5, 6, 7}},
		{1, 3, []int{0, 1, 2, 3, 4, 5, 6, 7}},
		{2, 3, []int{0, 0, 0, 0, 1, 2, 3, 4}},
		{3, 1, []int{0, 0, 0, 1, 2, 3, 4, 5}},
		{3, 9, []int{0, 0, 0, 0, 0, 0, 0, 0}},
	} {
		for _, seconds := range [][]time.Duration{{1, 1, 1, 1, 1, 1, 1, 1}, {8, 7, 6, 5, 4, 3, 2, 1},
			{1, 90, 1, 1, 1, 9, 1, 1}} {
			synctest.Test(t, func(t *testing.T) {
				var results, seen []int
				inputs := func(yield func(int) bool) {
					for i := range seconds {
						if seen = append(seen, len(results)); !yield(i) {
							return
						}
					}
				}
				var running atomic.Int64
				for result := range Ordered(t.Context(), c.workers, c.ahead, inputs,
					func(_ context.Context, i int) int {
						defer running.Add(-1)
						if n := running.Add(1); n > int64(max(c.workers, 1)) {
							t.Errorf("%d calls at once with %d workers", n, c.workers)
						}
						time.Sleep(seconds[i] * time.Second)
						return i
					}) {
					results = append(results, result)
				}
				require.Equal(t, []int{0, 1, 2, 3, 4, 5, 6, 7}, results)
				require.Equal(t, c.seen, seen, "%d workers, %v", c.workers, seconds)
			})
		}
	}
}

func TestOrderedCancelsAndWaitsAtAnEarlyStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var started, ended atomic.Int64
		do := func(ctx context.Context, i int) int {
			started.Add(1)
			defer ended.Add(1)
			if i > 0 {
				<-ctx.Done()
			}
			time.Sleep(time.Second)
			return i
		}
		for range Ordered(t.Context(), 2, 9, slices.Values([]int{0, 1, 2, 3, 4, 5}), do) {
			synctest.Wait()
			break
		}
		require.EqualValues(t, 3, started.Load(), "the queued calls never start")
		require.EqualValues(t, 3, ended.Load())
	})
}

func TestEachLimitsTheCallsAndSurvivesGoexit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began, starts := time.Now(), make([]time.Duration, 5)
		Each(2, []int{0, 1, 2, 3, 4}, func(i int) {
			starts[i] = time.Since(began) / time.Second
			time.Sleep(time.Second)
			runtime.Goexit()
		})
		require.Equal(t, []time.Duration{0, 0, 1, 1, 2}, starts)
		require.Equal(t, 3*time.Second, time.Since(began))
	})
}
