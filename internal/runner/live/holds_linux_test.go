package live

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/scenarios"
)

func TestAProcessRunsOnceNoFaultHoldsIt(t *testing.T) {
	kinds := []string{"kill", "terminate", "pause", "wipe-disk", "slow-cpu, share: 0.9"}
	text, at := "plan:\n", 0
	for _, first := range kinds {
		for _, second := range kinds {
			for _, length := range []int{2, 6} { // the second ends before the first, or after it
				at += 10
				text += fmt.Sprintf("- {at: %dms, for: 6ms, on: n1, kind: %s}\n", at, first)
				text += fmt.Sprintf("- {at: %dms, for: %dms, on: n1, kind: %s}\n", at+2, length, second)
			}
		}
	}
	path := filepath.Join(t.TempDir(), "own.yaml")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	read, err := scenarios.ReadFile(path)
	require.NoError(t, err)
	scenario := brief()
	scenario.Cluster = scenarios.Nodes(1)
	scenario.Plan = read[0].Plan
	scenario.Lasts = time.Hour

	t.Setenv(actAs, "node")
	options := Options{Node: "/my/node", Loopback: true}
	options.Programs.Registry, err = os.Executable()
	require.NoError(t, err)
	options.Programs.Workload, err = exec.LookPath("true")
	require.NoError(t, err)
	stage := newStage(options)
	t.Cleanup(func() { require.NoError(t, stage.Close()) })
	execution, err := execution.Begin(t.Context(), stage, resolved(t, scenario, 1), run.Folder(t.TempDir()))
	require.NoError(t, err)
	for at, remains := execution.Next(); remains; at, remains = execution.Next() {
		require.NoError(t, execution.To(t.Context(), at+1))
		done := execution.Injections()
		inForce := slices.DeleteFunc(slices.Clone(done), func(s run.Injection) bool { return s.Ends() || s.Until > 0 })
		has := func(effects run.Effects) bool {
			return slices.ContainsFunc(inForce, func(s run.Injection) bool { return s.Kind.Has(effects) })
		}
		require.Empty(t, done[len(done)-1].Skipped)
		switch p := stage.processes["n1"]; {
		case has(run.Kills):
			require.False(t, p.running(), inForce)
		case !has(run.Terminates | run.Pauses):
			require.True(t, p.running(), done[max(0, len(done)-4):])
			require.Equal(t, has(run.SlowsCPU), p.stopThrottling != nil, inForce)
		}
	}
	for _, s := range execution.Injections() {
		require.True(t, s.HadEffect || !s.Kind.HasOnly(run.Kills|run.Terminates), "%+v", s)
	}
	require.NoError(t, execution.Abandon())
}
