package simulated_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model/run"
)

// Once a fault has ended, the world must be as if only the other one had been injected.
func TestAFaultEndsWhileAnotherStays(t *testing.T) {
	const link = "sides: [[n1], [n2]]"
	for _, pair := range [][2]string{
		{"isolate, on: n1", "isolate, on: n2"},
		{"isolate, on: n1", "slow-link, delay: 5ms, " + link},
		{"slow-link, delay: 5ms, " + link, "slow-link, delay: 7ms"},
		{"clogged-link, " + link, "lossy-link, share: 0.1"},
		{"clogged-link, " + link, "clogged-link"},
		{"silent-resolver, on: n1", "failing-resolver, on: n1"},
		{"clock-drift, on: n1, drift_ppm: 100000", "clock-offset, on: n1, offset: 1m"},
		{"clock-freeze, on: n1", "clock-jump, on: n1, offset: 1s"},
		{"kill, on: n1", "crash, on: n2"},
		{"pause, on: n1", "slow-cpu, on: n1, share: 0.5"},
		{"slow-disk, on: n1, delay: 5ms", "lying-disk, on: n1"},
		{"slow-disk, on: n1, delay: 5ms", "full-disk, on: n1, room_bytes: 1000000"},
	} {
		t.Run(pair[0]+" and "+pair[1], func(t *testing.T) {
			t.Parallel()
			first, second := "- {at: 100ms, kind: "+pair[0], "- {at: 200ms, kind: "+pair[1]
			const ends, stays = ", for: 200ms}\n", "}\n"
			require.Equal(t, worldAfter(t, second+stays), worldAfter(t, first+ends+second+stays))
			require.Equal(t, worldAfter(t, first+stays), worldAfter(t, first+stays+second+ends))
		})
	}
}

// worldAfter describes the faults that the world has half a second after the start of some steps.
func worldAfter(t *testing.T, steps string) (state []string) {
	stage := simulated.New(guests(t), simulated.Options{})
	defer stage.Close()
	execution, err := execution.Begin(t.Context(), stage,
		resolved(t, short(planIn(t, steps)...), 1), run.Folder(t.TempDir()))
	require.NoError(t, err)
	require.NoError(t, execution.To(t.Context(), 500*time.Millisecond))
	world := stage.World()
	for _, m := range world.Machines() {
		state = append(state, fmt.Sprint(m.Name(), m.Status(), m.Clock().Skew(), m.Resolver(), m.Disk().Faults()))
		for _, peer := range world.Machines() {
			state = append(state, fmt.Sprint(world.IsCut(m, peer), world.IsClogged(m, peer), world.Link(m, peer)))
		}
	}
	require.NoError(t, execution.Abandon())
	return state
}
