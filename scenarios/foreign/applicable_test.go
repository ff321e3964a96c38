package foreign

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/registries"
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
		"leader-killed": "^$", "rolling-upgrade": "^$", "torn-write": "stores no data", "members-change": "members",
		"raft-port-closed": "Nacos's ports", "datagrams": "UDP", "accounts": "accounts", "defect-for-a-while": "defect",
		"minority-down": "judges only what slow does not promise",
	} {
		s, err := scenarios.Find(name)
		require.NoError(t, err)
		require.Regexp(t, why, Inapplicable(s, slowRegistry("spread")), name)
	}
}

func TestFitStretchesTheCatalogOnly(t *testing.T) {
	s, err := scenarios.Find("leader-killed") // from 15 s to 36 s, after a warm-up of 8 s
	require.NoError(t, err)
	fitted, err := Fit(s, slowRegistry("kept"))
	require.NoError(t, err)
	require.Equal(t, scenarios.Plan{
		scenarios.Around(52*time.Second, 12*time.Second, scenarios.Kill(scenarios.Any)),
		scenarios.At(178*time.Second, scenarios.Restart(scenarios.Victims)),
	}, fitted.Plan)
	require.Equal(t, 10*time.Second, fitted.Load.WarmUp)
	require.InDelta(t, s.Load.OperationsPerSecond/6, fitted.Load.OperationsPerSecond, 0.01)
	require.Greater(t, fitted.Load.Stop, 178*time.Second+4*time.Minute, "clients leave after the recovery")
	require.NotContains(t, fitted.Expect, checker.Kept)

	fitted.File = "saved-by-a-search.yaml"
	again, err := Fit(fitted, slowRegistry("kept"))
	require.NoError(t, err)
	require.Equal(t, fitted, again)
}
