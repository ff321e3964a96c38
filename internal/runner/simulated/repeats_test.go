package simulated_test

import (
	"maps"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/machine"
	"muster/sim/trace"
)

func TestAFinishedRunIsKnownAgain(t *testing.T) {
	scenario := short()
	scenario.Lasts = time.Second
	folder, err := drive(t.Context(), t, scenario)
	require.NoError(t, err)
	programs := guests(t)
	written, err := folder.ReadRun()
	require.NoError(t, err)
	_, named := written.Versions["wazero"]
	require.Equal(t, machine.Translates() != nil, named, "only a run on wazero names it")
	other, later := scenario, scenario
	other.Load.OperationsPerSecond++
	later.Plan = scenarios.Plan{scenarios.At(500*time.Millisecond, scenarios.Kill(one))}
	for name, c := range map[string]struct {
		run      func(*run.Run)
		scenario scenarios.Scenario
		options  simulated.Options
		want     bool
	}{
		"the same":       {nil, scenario, simulated.Options{}, true},
		"another load":   {nil, other, simulated.Options{}, false},
		"another plan":   {nil, later, simulated.Options{}, false},
		"a fuller trace": {nil, scenario, simulated.Options{Trace: trace.Full}, false},
		"cut short": {func(r *run.Run) {
			r.Interrupted = "it was killed"
		}, scenario, simulated.Options{}, false},
		"another muster": {func(r *run.Run) {
			r.Versions = map[string]string{"build": "other"}
		}, scenario, simulated.Options{}, false},
		"another engine": {func(r *run.Run) {
			r.Versions = maps.Clone(r.Versions)
			r.Versions["wazero"] = "v1"
		}, scenario, simulated.Options{}, true},
		"another node": {func(r *run.Run) {
			r.Guests = []run.Guest{{}, r.Guests[1]}
		}, scenario, simulated.Options{}, false},
		"an older muster's": {func(r *run.Run) { r.Versions = nil }, scenario, simulated.Options{}, false},
		"a fork of another": {func(r *run.Run) { r.Fork = &run.Fork{Seed: 2} }, scenario, simulated.Options{}, false},
	} {
		r := written
		if c.run != nil {
			c.run(&r)
		}
		require.Equal(t, c.want, programs.Repeats(t.Context(), r, c.scenario, c.options), name)
	}
}
