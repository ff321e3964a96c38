package fit_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source"
	"muster/model/run"
	"muster/scenarios"
)

// These tests name their systems as users do.
type (
	Spec    = source.Spec
	Variant = source.Variant
)

func describe(t *testing.T, spec Spec) system.Description {
	t.Helper()
	resolved, err := spec.Resolve()
	require.NoError(t, err)
	return resolved.Description
}

// The catalog expects muster's node to serve stale local reads. muster simulate --node and simtest.Catalog both judge
// by Fit, and let another node do better.
func TestAnotherNodeMayDoBetterThanAnExpectedViolation(t *testing.T) {
	listed, err := scenarios.Find("stale-local-reads")
	require.NoError(t, err)
	fromFile := listed
	fromFile.File = "mine.json"
	for _, c := range []struct {
		spec            Spec
		scenario        scenarios.Scenario
		holds, violated int
	}{
		{Spec{Node: "/my/node"}, listed, exit.OK, exit.OK},
		{Spec{Node: "/my/node", Live: true}, listed, exit.OK, exit.OK},
		{Spec{}, listed, exit.Unexpected, exit.OK},
		{Spec{Node: "/my/node"}, fromFile, exit.Unexpected, exit.OK},
	} {
		fitted, _, err := fit.Adapt(describe(t, c.spec), c.scenario)
		require.NoError(t, err)
		require.NoError(t, fitted.Validate())
		require.Equal(t, verdict.Holds, fitted.Expect[verdict.Linearizable])
		expected, judged := fitted.Expect[verdict.LocalReads]
		require.True(t, judged)
		for outcome, want := range map[verdict.Outcome]int{verdict.Holds: c.holds, verdict.Violated: c.violated} {
			verdicts := []verdict.Verdict{{Property: verdict.LocalReads, Outcome: outcome, Expected: expected}}
			require.Equal(t, want, exit.ForRun(run.Run{}, true, verdicts), "%+v %s", c.spec, outcome)
		}
	}
}

// A run is judged by its scenario's first profile, so its nodes must start with that profile.
func TestNodesStartWithTheFirstProfileOfAScenario(t *testing.T) {
	scenario, err := scenarios.Find("calm")
	require.NoError(t, err)
	fitted, _, err := fit.Adapt(describe(t, Spec{}), scenario)
	require.NoError(t, err)
	require.Empty(t, fitted.Cluster.Arguments)

	scenario.Profiles = []scenarios.Profile{scenarios.Nacos1, scenarios.Nacos2}
	for range 2 { // a stored scenario is fitted again
		scenario, _, err = fit.Adapt(describe(t, Spec{}), scenario)
		require.NoError(t, err)
		require.Equal(t, []string{"--profile", "nacos1"}, scenario.Cluster.Arguments)
	}
}

// A run takes a scenario as it is, so fitting alone keeps real nodes from probing made-up addresses.
func TestLiveRunsOfTheCatalogHaveNoDefaultProbes(t *testing.T) {
	for _, spec := range []Spec{{}, {Registry: "nacos"}, {Registry: "etcd"}, {Variant: Variant{AsNacos: true}}} {
		spec.Live = true
		all, err := fit.All(describe(t, spec), nil)
		require.NoError(t, err)
		for _, s := range all.Scenarios {
			require.False(t, s.Load.SteadyCalls.Servers, s.Name)
			require.NotContains(t, s.Expect, verdict.Steady, s.Name)
		}
	}
}
