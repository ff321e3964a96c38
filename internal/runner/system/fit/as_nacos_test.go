package fit_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/system/fit"
	"muster/scenarios"
)

var asNacos = Variant{AsNacos: true}

func TestAsNacosIsJudgedLikeRealNacos(t *testing.T) {
	released, err := Spec{Registry: "nacos", Live: true}.Resolve()
	require.NoError(t, err)
	compared := 0
	for _, scenario := range scenarios.Catalog() {
		imitated, _, err := fit.Adapt(describe(t, Spec{Variant: asNacos}), scenario)
		require.NoError(t, err, scenario.Name)
		require.NoError(t, imitated.Validate())
		require.True(t, imitated.Cluster.AsNacos)
		require.Equal(t, scenario.Cluster.Defects(), imitated.Cluster.Defects(), "its switches are no defects")
		if fit.Skips(released.Description, scenario) != "" {
			continue
		}
		real, _, err := fit.Adapt(released.Description, scenario)
		require.NoError(t, err)
		if real.Load.Variety.Basic { // the node gets more clients, and keeps their checks, reads and bounds
			require.Subset(t, imitated.Expect, real.Expect, scenario.Name)
			continue
		}
		require.Equal(t, real.Expect, imitated.Expect, scenario.Name)
		require.Equal(t, real.Bounds, imitated.Bounds, scenario.Name)
		require.Equal(t, real.Load.ReadModes, imitated.Load.ReadModes, scenario.Name)
		require.Equal(t, real.Load.Stop, imitated.Load.Stop, scenario.Name)
		compared++
	}
	require.Greater(t, compared, 20)
}

// muster shrink writes such files.
func TestScenarioThatAsksForNacosNeedsNoFlag(t *testing.T) {
	scenario, err := scenarios.Find("leader-isolated")
	require.NoError(t, err)
	scenario.Cluster.AsNacos = true
	fitted, _, err := fit.Adapt(describe(t, Spec{}), scenario)
	require.NoError(t, err)
	require.NotContains(t, fitted.Expect, verdict.Linearizable)
	for _, name := range scenarios.NacosSwitches() {
		_, err := scenarios.FindDefect(name)
		require.NoError(t, err)
		require.Contains(t, fitted.Cluster.FailpointEnvironment()[1], name)
	}

	released, err := Spec{Registry: "nacos", Live: true}.Resolve()
	require.NoError(t, err)
	fitted, _, err = fit.Adapt(released.Description, scenario)
	require.NoError(t, err)
	require.False(t, fitted.Cluster.AsNacos)
}
