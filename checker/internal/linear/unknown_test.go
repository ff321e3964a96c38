package linear

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/linearizability"
	"muster/model"
	"muster/model/testing/slow"
)

// tangledSteps returns a few steps with repeated values, disabled instances, updates and equal times. Half of the
// writes have an unknown outcome. One machine answers the lists, but it may execute a step too early or too late, and
// an unknown write several times.
func tangledSteps(random *rand.Rand) []step {
	type effect struct {
		moment   time.Duration
		step     int
		call     model.Call
		instance model.Instance
	}
	const span = 24
	within := func(n time.Duration) time.Duration { return time.Duration(random.Int64N(int64(n))) }
	keys := 1 + random.IntN(3)
	calls := []model.Call{model.Register, model.Register, model.Deregister, model.Query, model.Query, model.Query}
	if random.IntN(2) == 0 {
		calls = append(calls, model.Update)
	}
	var effects []effect
	steps := make([]step, 6+random.IntN(10))
	for i := range steps {
		s := step{client: strconv.Itoa(i), invoked: within(span)}
		s.returned = s.invoked + within(6)
		e := effect{
			moment: s.invoked + within(s.returned-s.invoked+1), step: i, call: calls[random.IntN(len(calls))],
			instance: versioned(1+random.IntN(keys), strconv.Itoa(random.IntN(2))),
		}
		e.instance.Enabled = random.IntN(4) > 0
		s.reads = e.call == model.Query
		if !s.reads {
			s.write = model.NewWrite(e.call, e.instance)
		}
		times := 1
		if !s.reads && random.IntN(2) == 0 {
			s.returned = facts.Never
			e.moment += within(span / 2)
			times = random.IntN(4)
		}
		for range times {
			if random.IntN(2) == 0 {
				e.moment += within(span) - span/2
			}
			effects = append(effects, e)
			e.moment += within(span / 2)
		}
		steps[i] = s
	}
	slices.SortStableFunc(effects, func(a, b effect) int { return cmp.Compare(a.moment, b.moment) })
	registered := map[model.InstanceKey]model.Instance{}
	for _, e := range effects {
		key := e.instance.Key()
		_, exists := registered[key]
		switch {
		case e.call == model.Register, e.call == model.Update && exists:
			registered[key] = e.instance
		case e.call == model.Deregister:
			delete(registered, key)
		case e.call == model.Query:
			var listed []model.Instance
			for _, key := range facts.SortedKeys(registered, model.InstanceKey.Compare) {
				if registered[key].Enabled {
					listed = append(listed, registered[key])
				}
			}
			steps[e.step].listing = model.NewListing(listed)
		}
	}
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.invoked, b.invoked) })
	return steps
}

func TestTheReserveChangesNothing(t *testing.T) {
	in := history.Input{Bounds: history.DefaultBounds()}
	ample := func() *linearizability.Budget { return history.SearchBudget(t.Context(), in.Bounds) }
	seeds := slow.Size[uint64](4000, 200_000)
	results := map[linearizability.Result]uint64{}
	for seed := range seeds {
		steps := tangledSteps(rand.New(rand.NewPCG(seed, 4)))
		plain := plainSearch(steps, ample())
		results[plain]++
		require.Equal(t, plain, searchNarrowed(steps, ample()), "seed %d, without narrowing", seed)
		require.Equal(t, plain, search(steps, ample()), "seed %d", seed)
		_, _, judged := judgeService(t.Context(), in, model.Service{}, steps)
		require.Equal(t, plain, judged, "seed %d, the whole checker", seed)
		if plain == linearizability.Unordered {
			few := smallest(steps, ample())
			require.Equal(t, plain, plainSearch(few, ample()), "seed %d, the conflict", seed)
			withAllWrites := slices.Concat(
				slices.DeleteFunc(slices.Clone(few), func(s step) bool { return !s.reads }),
				slices.DeleteFunc(onInstances(steps, keysOf(few)), func(s step) bool { return s.reads }))
			require.Equal(t, plain, plainSearch(withAllWrites, ample()), "seed %d, the conflict is made up", seed)
		}
	}
	t.Log(results)
	require.Zero(t, results[linearizability.GaveUp])
	require.Greater(t, results[linearizability.Ordered], seeds/10)
	require.Greater(t, results[linearizability.Unordered], seeds/10)
}
