package simulated_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
)

// planIn reads the steps of a plan.
func planIn(t *testing.T, steps string) scenarios.Plan {
	path := filepath.Join(t.TempDir(), "own.yaml")
	require.NoError(t, os.WriteFile(path, []byte("plan:\n"+steps), 0o666))
	read, err := scenarios.ReadFile(path)
	require.NoError(t, err, steps)
	return read[0].Plan
}

// beginAlone starts a run of one node, whose clients still wait.
func beginAlone(t *testing.T, plan scenarios.Plan) (*execution.Execution, *simulated.Stage) {
	scenario := short(plan...)
	scenario.Cluster = scenarios.Nodes(1)
	scenario.Lasts = time.Hour
	scenario.Load.WarmUp = time.Hour
	scenario.Load.ObserveInterval = 0
	stage := simulated.New(guests(t), simulated.Options{})
	t.Cleanup(func() { require.NoError(t, stage.Close()) })
	execution, err := execution.Begin(t.Context(), stage, resolved(t, scenario, 1), execution.NoFolder)
	require.NoError(t, err)
	return execution, stage
}

func TestANodeRunsOnceNoFaultHoldsIt(t *testing.T) {
	t.Parallel()
	stops := []string{
		"kill", "terminate", "pause", "crash", "torn-crash", "wipe-disk", "crash-after-call, call: rename, delay: 1ms",
	}
	others := []string{
		"slow-cpu, share: 0.5", "clock-jump, offset: 1s", "slow-disk, delay: 1ms", "full-disk, room_bytes: 10000000",
		"lying-disk", "isolate", "preempt", "wrong-members", "failpoint, failpoint: liveness/neverExpire, term: off",
	}
	var steps strings.Builder
	at := 0
	add := func(first, second string) {
		for _, length := range []int{10, 30} { // the second ends before the first, or after it
			at += 50
			fmt.Fprintf(&steps, "- {at: %dms, for: 30ms, on: n1, kind: %s}\n", at, first)
			fmt.Fprintf(&steps, "- {at: %dms, for: %dms, on: n1, kind: %s}\n", at+10, length, second)
		}
	}
	for _, stop := range stops {
		for _, second := range stops {
			add(stop, second)
		}
	}
	for _, stop := range stops[:4] {
		for _, other := range others {
			add(stop, other)
			add(other, stop)
		}
	}
	execution, stage := beginAlone(t, planIn(t, steps.String()))
	for at, remains := execution.Next(); remains; at, remains = execution.Next() {
		require.NoError(t, execution.To(t.Context(), max(at, execution.Now())+1))
		done := execution.Injections()
		recent := done[max(0, len(done)-4):]
		require.Empty(t, done[len(done)-1].Skipped, recent)
		holds := func(s run.Injection) bool { return s.Kind.Stops() && s.Until == 0 }
		shutsDown := func(s run.Injection) bool { return s.Kind == run.KindTerminate }
		runs := stage.World().Machine("n1").Status() == sim.Running
		if isHeld := slices.ContainsFunc(recent, holds); !isHeld || !slices.ContainsFunc(recent, shutsDown) {
			require.Equal(t, !isHeld, runs, "%+v", recent)
		}
	}
	require.NoError(t, execution.Abandon())
}

// Each heal once applied all remaining faults again.
func TestTheTraceOfOverlappingStepsIsLinear(t *testing.T) {
	t.Parallel()
	records := func(kind string, count int) int {
		var steps strings.Builder
		for i := range count {
			fmt.Fprintf(&steps, "- {at: %dus, for: 1ms, kind: %s}\n", 1+i, kind)
		}
		execution, _ := beginAlone(t, planIn(t, steps.String()))
		require.NoError(t, execution.To(t.Context(), 2*time.Millisecond))
		ending, err := execution.Stage().Finish(t.Context())
		require.NoError(t, err)
		require.NoError(t, execution.Abandon())
		return int(ending.TraceRecords)
	}
	for _, kind := range []string{
		"cut, sides: [[n1], [clients]]", "slow-link, delay: 1us", "slow-disk, on: n1, delay: 1ms",
		"clock-jump, on: n1, offset: 1ms", "slow-cpu, on: n1, share: 0.9",
	} {
		const perStep = 10
		require.Less(t, records(kind, 120)-records(kind, 20), 100*perStep, kind)
	}
}
