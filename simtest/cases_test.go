package simtest

import (
	"fmt"
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/rerun"
	"muster/internal/search/cases"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/guest"
	"muster/sim/trace"
	"muster/simtest/simtestcore"
)

// failureWith returns the result of a long run. Its times are random, so they compress badly.
func failureWith(faults, calls, delays int) simtestcore.Result {
	random := rand.New(rand.NewPCG(1, 2))
	at := func() time.Duration { return time.Duration(random.Int64N(int64(1000 * time.Hour))) }
	phase, load := cases.Phase{}, simtestcore.Load{}
	for range faults {
		phase.Faults = append(phase.Faults, cases.Fault{At: at(), Fault: scenarios.ClockJump("n1", at())})
	}
	for i := range calls {
		load.Calls = append(load.Calls, simtestcore.Call{Client: "c1", Round: i + 1, At: at()})
	}
	r := simtestcore.Result{
		Actual:     simtestcore.Case{Seed: 1, Phases: []cases.Phase{phase}, Load: simtestcore.Loads{load}},
		FixedCalls: calls > 0, Closed: true, Built: []guest.Program{{SHA256: "0123"}},
		Fingerprint: trace.Fingerprint{Step: time.Millisecond, Sums: make([]uint32, 1<<16)},
	}
	for i := range delays {
		r.Delays = append(r.Delays, run.Delay{T: at(), For: at(), Machine: "n1", File: "a.go", Line: 1 + i%9, Visit: 1})
	}
	return r
}

func TestSavedFailureStaysBelow100kB(t *testing.T) {
	for _, c := range []struct {
		faults, calls, delays int
		// saved says which case is read again: the shrunk one, the original or none.
		saved, log string
	}{
		{faults: 1, calls: 2, delays: 1, saved: "shrunk"},
		{faults: 1, delays: 5000, saved: "shrunk", log: "only this computer's cache"},
		{faults: 1, calls: 2000, delays: 1200, saved: "shrunk"},
		{faults: 1, calls: 7000, saved: "original", log: "too many calls"},
		{faults: 3500, log: "too large to save"},
	} {
		t.Run(fmt.Sprintf("%d faults, %d calls, %d delays", c.faults, c.calls, c.delays), func(t *testing.T) {
			t.Chdir(t.TempDir())
			t.Setenv("HOME", t.TempDir())
			t.Setenv("XDG_CACHE_HOME", t.TempDir())
			a, log := &attempt{pack: "p", test: "T", seed: 1}, &logged{TB: t}
			shrunk, original := failureWith(c.faults, c.calls, c.delays), failureWith(c.faults, 0, 0)
			require.NoError(t, a.save())
			a.saveFailure(log, shrunk, original)

			entries, err := os.ReadDir(seedFolder(a.test))
			require.NoError(t, err)
			var total int64
			for _, entry := range entries {
				info, err := entry.Info()
				require.NoError(t, err)
				total += info.Size()
			}
			require.Less(t, total, int64(100_000))
			require.Contains(t, log.text.String(), c.log)

			saved, err := a.savedCases()
			require.NoError(t, err)
			want, isSaved := map[string]simtestcore.Result{"shrunk": shrunk, "original": original}[c.saved]
			if !isSaved {
				require.Empty(t, saved)
				return
			}
			require.Len(t, saved, 1)
			require.Equal(t, want.Case(), saved[0].Case)
			record, err := rerun.Read(recordFile(saved[0].file))
			require.NoError(t, err)
			require.Len(t, record.Delays.Machines["n1"], len(want.Delays))
		})
	}
}
