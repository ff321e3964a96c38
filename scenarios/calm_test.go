package scenarios_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/testing/slow"
	"muster/scenarios"
	"muster/sim/trace"
)

// Neither the staggered start, nor steady calls, probes or the end of a run may look like harm.
func TestRunsWithoutHarmfulFaultsShowNoHarm(t *testing.T) {
	slow.Test(t, "it makes many runs")
	const limits = "objectives: {failed_calls: 0, change_delay: 5s, live_missing: 0s, write_outage: 0s}\n"
	for name, file := range map[string]string{
		"subscribers":   "lasts: 60s\nload: {ephemeral_clients: 8, subscribers: 6, operations_per_second: 5}",
		"nacos1":        "lasts: 60s\nprofiles: [nacos1]\nload: {ephemeral_clients: 4, subscribers: 6}",
		"late-starts":   "lasts: 40s\ncluster: {nodes: 5, start_within: 10s}\nload: {warm_up: 15s, subscribers: 3}",
		"in-step":       "lasts: 25s\nload: {protocol: grpc, random_phases: false, failover_probe: 250ms}",
		"reconnections": "lasts: 40s\nload: {protocol: grpc, variety: {providers: 3, consumers: 2, pace: 300ms}}",
		"a-long-fault":  "load: {protocol: grpc}\nplan: [{at: 15s, for: 70s, kind: slow-link, delay: 1ms}]",
	} {
		for seed := range uint64(slow.Size(2, 16)) {
			t.Run(fmt.Sprint(name, "/", seed+1), func(t *testing.T) {
				t.Parallel()
				path := filepath.Join(t.TempDir(), "calm.yaml")
				require.NoError(t, os.WriteFile(path, []byte(limits+file), 0o600))
				read, err := scenarios.ReadFile(path)
				require.NoError(t, err)
				scenario, err := read[0].As(read[0].Profiles[0])
				require.NoError(t, err)
				requireNoHarm(t, scenario, seed+1)
			})
		}
	}
}

func requireNoHarm(t *testing.T, scenario scenarios.Scenario, seed uint64) {
	_, folder := runOnce(t, scenario, seed, trace.None)
	verdicts, figures, err := checker.JudgeFolder(t.Context(), folder)
	require.NoError(t, err)
	for _, v := range verdicts {
		assert.NotEqual(t, verdict.Violated, v.Outcome, "%s %v", v, v.Evidence)
	}
	assert.Empty(t, figures.Account.Harms)
	for _, f := range figures.Values {
		assert.False(t, strings.HasSuffix(f.Name, "_refused_count") && f.Value > 0, f.Name)
	}
	for _, column := range figures.Paths.Columns() {
		for _, cell := range column.Cells {
			assert.Equal(t, cell.Calls(), cell.Prompt, cell.Row)
			assert.Empty(t, cell.Flaws, cell.Row)
		}
	}
	history, err := folder.ReadHistory()
	require.NoError(t, err)
	for _, r := range history.Records {
		isEarly := r.T < scenario.Load.WarmUp+5*time.Second
		assert.False(t, isEarly && r.Call == model.ClientUnserved, "%+v", r)
		isFirstOfClient := r.Client == "e1" && r.Op == 1
		assert.False(t, isFirstOfClient && r.Node != "n1", "it has moved away from a node that started late: %+v", r)
	}
}
