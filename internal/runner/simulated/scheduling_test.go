package simulated_test

import (
	"bufio"
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/trace"
)

// delaying returns a run in which n1 is preempted through a pause and a crash, and n2 has three single delays.
func delaying() scenarios.Scenario {
	at := func(milliseconds time.Duration, fault scenarios.Fault) scenarios.Step {
		return scenarios.At(milliseconds*time.Millisecond, fault)
	}
	preempt := scenarios.Preempt(one)
	preempt.Share, preempt.Delay = 1, 5*time.Millisecond
	s := short(
		at(2500, preempt),
		at(2500, scenarios.DelayAt(two, "nowhere.go:1", time.Second)),
		at(2500, scenarios.DelayAt(two, "muster/nodes", time.Second)),
		at(2800, scenarios.Pause(one)), at(3000, scenarios.Resume(one)),
		at(3300, scenarios.Crash(one)), at(3400, scenarios.Restart(one)),
		at(4500, scenarios.PreemptOff(scenarios.Victims)),
		at(4600, scenarios.DelayAt(two, "muster/nodes", time.Hour)),
	)
	s.Lasts = 5500 * time.Millisecond
	return s
}

func TestDelaysAreRecorded(t *testing.T) {
	slow.Test(t, "it makes several runs")
	t.Parallel()
	scenario := delaying()
	trunk := begin(t, scenario, 1, trace.Normal)
	require.NoError(t, trunk.To(t.Context(), 3200*time.Millisecond))
	var checkpoint bytes.Buffer
	require.NoError(t, trunk.Keep(&checkpoint))
	fork, err := trunk.Fork(resolved(t, scenario, 1), run.Folder(t.TempDir()))
	require.NoError(t, err)
	end(t, trunk)

	delays, err := trunk.Folder().Delays()
	require.NoError(t, err)
	of := func(fault int, from, to time.Duration) []run.Delay {
		return slices.DeleteFunc(slices.Clone(delays), func(d run.Delay) bool {
			return d.Fault != fault || d.T <= from*time.Millisecond || d.T > to*time.Millisecond
		})
	}
	require.Empty(t, of(0, 0, 5500), "each delay has a cause")
	require.Empty(t, of(1, 2800, 2999), "n1 is paused")
	require.NotEmpty(t, of(1, 3000, 3300), "preemption outlasts the pause")
	require.NotEmpty(t, of(1, 3400, 4500), "preemption outlasts the crash")
	require.Empty(t, of(1, 4500, 5500), "preemption is off")

	plan, err := trunk.Folder().ReadPlan()
	require.NoError(t, err)
	preempt, missed, once, endless := plan.Injections[0], plan.Injections[1], plan.Injections[2], plan.Injections[8]
	until := 4500 * time.Millisecond
	for _, d := range of(1, 0, 5500) {
		until = max(until, d.T+d.For)
	}
	require.Equal(t, until, preempt.Until)
	require.False(t, missed.HadEffect)
	require.Equal(t, "no goroutine reached nowhere.go:1", missed.Evidence)
	require.Len(t, of(3, 0, 5500), 1)
	d := of(3, 0, 5500)[0]
	require.True(t, once.HadEffect)
	require.Regexp(t, "^n2: a goroutine was delayed 1 s before `.+` at \\w+\\.go:\\d+$", once.Evidence)
	require.Equal(t, d.T+time.Second, once.Until, "the fault lasts until the goroutine resumes")
	require.Equal(t, scenario.Lasts, endless.Until)
	for _, d := range delays {
		same := sim.Delay{For: d.For, Machine: d.Machine, Operation: d.Operation}
		same.File, same.Line = d.File, d.Line
		require.Equal(t, same.String(), d.String())
	}

	end(t, fork)
	require.Equal(t, left(t, trunk.Folder()), left(t, fork.Folder()))
	programs := guests(t)
	stage := simulated.New(programs, simulated.Options{Trace: trace.Normal})
	restored, err := execution.Restore(
		bufio.NewReader(&checkpoint), stage, resolved(t, scenario, 1), run.Folder(t.TempDir()), trunk.Folder())
	require.NoError(t, err)
	end(t, restored)
	require.Equal(t, left(t, trunk.Folder()), left(t, restored.Folder()))
}
