package explore

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/model"
	"muster/scenarios"
)

func TestFuzzCasesAreValidAndSurviveTheirFiles(t *testing.T) {
	for name, space := range map[string]Space{
		"own": {}, "HTTP": {Protocol: model.HTTP}, "gRPC": {Protocol: model.GRPC},
		"nacos1": {Profile: scenarios.Nacos1},
	} {
		s, random := dry(Options{Space: space}), rand.New(rand.NewPCG(1, 1))
		for i := range 10 {
			c, possible := space.drawFuzz(i%2 == 0, random)
			require.True(t, possible, name)
			c = s.planner(c, random).finish(c.from())
			require.NoError(t, c.validate(), name)
			for _, script := range c.load().Scripted {
				require.Contains(t, []model.Protocol{"", script.Protocol}, space.Protocol, name)
				require.False(t, c.nacos1() && script.Protocol == model.GRPC)
			}
			path := filepath.Join(t.TempDir(), "case.json")
			require.NoError(t, os.WriteFile(path, []byte(c.Scenario.Text()), 0o666))
			read, err := scenarios.ReadFile(path)
			require.NoError(t, err)
			require.Equal(t, c.Scenario.Load, read[0].Load)
		}
	}
}

func TestTheNodeServesManyRequestsOfAFuzzCase(t *testing.T) {
	c, possible := Space{Profile: scenarios.Nacos2}.drawFuzz(false, rand.New(rand.NewPCG(1, 1)))
	require.True(t, possible)
	running, err := opened(t, t.TempDir()).begin(t.Context(), c, execution.NoFolder)
	require.NoError(t, err)
	result, in := runner.Conclude(t.Context(), running)
	asserted, _ := result.Verdict(verdict.Asserted)
	require.Equal(t, verdict.Holds, asserted.Outcome, asserted.Reason)
	protocols, served := map[string]model.Protocol{}, map[model.Protocol]int{}
	for _, script := range c.load().Scripted {
		protocols[script.Name] = script.Protocol
	}
	for _, o := range in.History.Operations() {
		if o.Completed.Phase == model.OK {
			served[protocols[o.Invoked.Client]]++
		}
	}
	require.Greater(t, served[model.HTTP], 50)
	require.Greater(t, served[model.GRPC], 20)
}
