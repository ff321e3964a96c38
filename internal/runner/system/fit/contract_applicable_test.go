package fit_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/registries"
	"muster/registries/nacos"
	"muster/scenarios"
)

// described is a driver that has only facts.
type described struct {
	registries.Registry
	facts registries.Facts
}

func (d described) Facts() registries.Facts { return d.facts }

func slowRegistry(unpromised ...string) described {
	return described{facts: registries.Facts{
		Name: "slow", Own: true, Unpromised: unpromised, Startup: 2 * time.Second,
		Promises: registries.Promises{
			Agrees: true, Lease: 90 * time.Second, Renewal: 30 * time.Second, Converges: 4 * time.Minute,
		},
	}}
}

func TestInapplicable(t *testing.T) {
	for name, why := range map[string]string{
		"leader-killed": "^$", "rolling-upgrade": "^$", "torn-write": "promises no persistence",
		"members-change":   "members",
		"raft-port-closed": "Nacos's ports", "datagrams": "UDP", "accounts": "accounts", "defect-for-a-while": "defect",
		"routine-operations": "take-offline uses Nacos's API",
		"minority-down":      "judges only what slow does not promise",
	} {
		s, err := scenarios.Find(name)
		require.NoError(t, err)
		require.Regexp(t, why, fit.Inapplicable(system.Registry(slowRegistry("spread"), ""), s), name)
	}
}

func TestScriptsAndOperationsFitEveryRegistryWithNacossAPI(t *testing.T) {
	scripted := 0
	for _, s := range scenarios.Catalog() {
		needsOurs := len(s.Cluster.Arguments) > 0 || s.Load.Servers > 0 || s.Load.Variety.AddsClients()
		if len(s.Load.Scripted) == 0 || needsOurs {
			continue
		}
		scripted++
		fitted, err := fit.ToContract(system.Registry(nacos.Registry{}, ""), s)
		require.NoError(t, err)
		require.NoError(t, fitted.Validate())
		require.Equal(t, s.Load.Scripted, fitted.Load.Scripted)
		fitted, err = fit.ToContract(system.Registry(slowRegistry(), ""), s)
		if slices.Contains([]string{"prompt-restart", "first-answers", "cut-from-the-start", "spares-cut-off",
			"torn-batches", "defect-for-a-while"}, s.Name) {
			require.NoError(t, err)
			require.NoError(t, fitted.Validate())
			require.Empty(t, fitted.Load.Scripted)
			require.Positive(t, fitted.Load.Variety.Providers)
		} else {
			require.ErrorContains(t, err, "cannot run on slow", s.Name)
		}

		speaksNacos := slowRegistry()
		speaksNacos.facts.Own, speaksNacos.facts.Promises.Persistent = false, true
		stretched, err := fit.ToContract(system.Registry(speaksNacos, ""), s)
		require.NoError(t, err)
		require.NoError(t, stretched.Validate())
		require.Greater(t, stretched.Load.Scripted[0].Actions[0].At, s.Load.Scripted[0].Actions[0].At, s.Name)
	}
	require.Positive(t, scripted)

	s, err := scenarios.Find("routine-operations")
	require.NoError(t, err)
	require.Empty(t, fit.Inapplicable(system.Registry(nacos.Registry{}, ""), s))
	s.Plan = scenarios.Plan{scenarios.At(20*time.Second, scenarios.DrainNode(scenarios.Any))}
	disagrees := slowRegistry()
	disagrees.facts.Promises.Agrees = false
	fitted, err := fit.ToContract(system.Registry(disagrees, ""), s)
	require.NoError(t, err)
	require.Contains(t, fitted.Expect, verdict.NoLoss, "a drain is no fault")
}

func TestFitStretchesTheCatalogOnly(t *testing.T) {
	s, err := scenarios.Find("leader-killed") // from 15 s until the others have taken over, after a warm-up of 8 s
	require.NoError(t, err)
	slow := system.Registry(slowRegistry("kept"), "")
	slow.Server.Settings.Production = true
	fitted, _, err := fit.Adapt(slow, s)
	require.NoError(t, err)
	require.Equal(t, scenarios.Around(52*time.Second, 12*time.Second, scenarios.Kill(scenarios.Any)), fitted.Plan[0])
	require.Greater(t, fitted.Plan[1].At, 64*time.Second+4*time.Minute+fitted.Bounds.RemovedAfter)
	require.Equal(t, 10*time.Second, fitted.Load.WarmUp)
	require.InDelta(t, s.Load.OperationsPerSecond/6, fitted.Load.OperationsPerSecond, 0.01)
	require.Greater(t, fitted.Load.Stop, fitted.Plan[1].At+4*time.Minute, "clients leave after the recovery")
	require.NotContains(t, fitted.Expect, verdict.Kept)

	fitted.File = "saved-by-a-search.yaml"
	again, err := fit.ToContract(system.Registry(slowRegistry("kept"), ""), fitted)
	require.NoError(t, err)
	require.Equal(t, fitted, again)
}
