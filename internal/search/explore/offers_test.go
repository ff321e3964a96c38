package explore

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/simulated"
	"muster/model"
	"muster/scenarios"
)

func TestTrialsShowWhatANodeOffers(t *testing.T) {
	programs := opened(t, t.TempDir()).programs
	lacks, err := unoffered(t.Context(), programs)
	require.NoError(t, err)
	require.Empty(t, lacks)
	for _, o := range offers {
		if !slices.Contains([]string{version2, version3, grpcRequests, batchRequests, ownTimeouts}, o.name) {
			continue
		}
		c := o.trial()
		c.startWith(profileFlag, string(scenarios.Nacos1))
		c.Scenario.Cluster = c.Scenario.Cluster.With("liveness/neverExpire")
		served, err := serves(t.Context(), programs, c)
		require.NoError(t, err)
		require.Equal(t, o.name == ownTimeouts, served, "%s: only a bug leaves it offered", o.name)
	}
}

func TestOnlyAMissingHandlerIsNotOffered(t *testing.T) {
	for status, want := range map[int]bool{0: false, 200: false, 404: false, 501: false, 500: true} {
		require.Equal(t, want, understands(model.History{Records: []model.Record{
			{Client: "c1", Op: 1, Call: model.Query, Phase: model.Invoke},
			{Client: "c1", Op: 1, Call: model.Query, Phase: model.Fail, Status: status},
		}}), status)
	}
}

func TestATrialShowsWhichTimeoutsApplied(t *testing.T) {
	programs := opened(t, t.TempDir()).programs
	c := offers[slices.IndexFunc(offers, func(o offer) bool { return o.name == ownTimeouts })].trial()
	for _, c.variety().Leases = range []bool{true, false} {
		stage := simulated.New(programs, simulated.Options{})
		running, err := execution.Begin(t.Context(), stage,
			runnertest.Resolved(t, c.Scenario, c.Seed), execution.NoFolder)
		require.NoError(t, err)
		_, in := runner.Conclude(t.Context(), running)
		require.Equal(t, !c.variety().Leases, expiresByDefault(t.Context(), in))
	}
}
