package shrink

import (
	"bytes"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/runnertest"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
)

func TestARaceIsReducedToItsLine(t *testing.T) {
	slow.Test(t, "it makes many runs")
	t.Parallel()
	on, scenario := runnertest.Own(t), runnertest.Brief()
	scenario.Name, scenario.Cluster = "racy", scenarios.Nodes(1).With("registry/staleCacheFill")
	scenario.Load = model.Load{
		PersistentClients: 4, PersistentServices: 1, OperationsPerSecond: 40, ReadShare: 0.7,
		Timeout: time.Second, WarmUp: 2 * time.Second, Lockstep: 100 * time.Millisecond,
	}
	scenario.Lasts, scenario.Expect = 8*time.Second, scenarios.Expect{verdict.Linearizable: verdict.Holds}
	// The race also shows if a writer is delayed in the middle of its own Lock. No single delay repeats that, so the
	// writers' file is left out.
	preempt := scenarios.Preempt(scenarios.Others)
	preempt.Site = "github.com/hashicorp/raft,muster/nodes/consensus,muster/nodes/httpapi,muster/nodes/node,defects.go"
	scenario.Plan = scenarios.Plan{scenarios.At(2*time.Second, preempt)}
	folder := run.Folder(filepath.Join(t.TempDir(), "racy"))
	var before runner.Result
	for seed, failed := uint64(1), false; !failed; seed++ {
		require.LessOrEqual(t, seed, uint64(400), "no seed shows the race")
		before = runner.Runner{System: on}.One(t.Context(),
			scenarios.Job{Scenario: scenario, Seed: seed, Folder: folder})
		require.NoError(t, before.Err)
		v, _ := before.Verdict(verdict.Linearizable)
		failed = v.Outcome == verdict.Violated
	}
	injected, err := folder.ReadPlan()
	require.NoError(t, err)

	var printed, progress bytes.Buffer
	s := reduction{
		Request: Request{
			Out: folder + "-shrunk", Property: verdict.Linearizable, Jobs: 2,
			Stdout: &printed, Stderr: &progress,
		},
		runner: Runner{Failure: Failure{Run: before.Run, System: on, Property: verdict.Linearizable}, Jobs: 2},
	}
	s.runner.Original = scenario
	s.runner.Scenario = s.runner.first(scenario, injected)
	require.NoError(t, s.shrink(t.Context()))
	t.Log(progress.String(), printed.String())
	require.Contains(t, printed.String(), "Without its last fault, delay leader at ")
	require.NotContains(t, printed.String(), "still violated")
	small, err := scenarios.ReadFile(string(s.Out) + ".json")
	require.NoError(t, err)
	require.Equal(t, []run.Kind{run.KindDelay}, small[0].Plan.Kinds())
	require.LessOrEqual(t, len(small[0].Plan), 2)
	figures, err := checker.ReadFigures(s.Out)
	require.NoError(t, err)
	require.Regexp(t, "n1: a goroutine was delayed .* before `RWMutex.Lock\\(\\)` at defects.go:[0-9]+",
		fmt.Sprint(figures.Paths.Faults, figures.Paths.OtherFaults))
}
