package explore

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/simulated"
	"muster/model"
	"muster/scenarios"
)

func TestAWatcherReturnsToItsNode(t *testing.T) {
	programs := opened(t, t.TempDir()).programs
	c := small(scenarios.Plan{
		scenarios.At(6*time.Second, scenarios.Kill(scenarios.Node(1))),
		scenarios.At(15*time.Second, scenarios.Restart(scenarios.Victims)),
	}, writers, watchers)
	for _, protocol := range []model.Protocol{model.HTTP, model.GRPC} {
		stage := simulated.New(programs, simulated.Options{})
		running, err := execution.Begin(t.Context(), stage,
			runnertest.Resolved(t, c.Scenario.Over(protocol), c.Seed), execution.NoFolder)
		require.NoError(t, err)
		result, in := runner.Conclude(t.Context(), running)
		pushed, _ := result.Verdict(verdict.Pushed)
		require.Equal(t, verdict.Holds, pushed.Outcome, pushed.Reason)
		var last model.Record
		for _, r := range in.History.Records {
			if r.Client == "watcher-1" && r.Call == model.Pushed {
				last = r
			}
		}
		require.Equal(t, "n1", last.Node, protocol)
		require.Greater(t, last.T, 15*time.Second, protocol)
	}
}
