package fit_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/registries"
	"muster/registries/known"
	"muster/scenarios"
)

// Each registry is judged on what it promises under faults, and the run is long enough to judge it.
func TestFitJudgesWhatIsPromised(t *testing.T) {
	killed, err := scenarios.Find("leader-killed")
	require.NoError(t, err)
	killed.Expect = killed.Expect.With(scenarios.Expect{verdict.Spread: verdict.Holds})
	type properties = []verdict.Property
	for _, c := range []struct {
		registry        string
		judged, ignored properties
	}{
		{"etcd", properties{verdict.Kept, verdict.Spread}, properties{verdict.MonotonicReads}},
		{"zookeeper", properties{verdict.MonotonicReads, verdict.Kept}, properties{verdict.Linearizable}},
		{"consul", properties{verdict.Converged, verdict.NoLoss}, properties{verdict.Kept, verdict.Spread}},
		{"consul", properties{verdict.NoGhost}, nil},
		{"nats", properties{verdict.NoGhost}, nil},
		{"zookeeper", properties{verdict.NoGhost}, nil},
		{"eureka", properties{verdict.Converged}, properties{verdict.Kept, verdict.NoGhost}},
		{"eureka-preserving", nil, properties{verdict.Converged}},
	} {
		registry, _, err := known.Find(c.registry)
		require.NoError(t, err)
		fitted, _, err := fit.Adapt(system.Registry(registry, ""), killed)
		require.NoError(t, err)
		require.NoError(t, fitted.Validate())
		require.Subset(t, slices.Collect(maps.Keys(fitted.Expect)), c.judged, c.registry)
		for _, property := range c.ignored {
			require.NotContains(t, fitted.Expect, property, c.registry)
		}
		calls, bounds := fitted.Load.SteadyCalls, fitted.Bounds.OrDefaults()
		require.Greater(t, fitted.Plan[1].At, fitted.Plan[0].At+fitted.Plan[0].Within+bounds.Detect+3*calls.Hold,
			c.registry)
		require.Greater(t, fitted.Lasts, fitted.Plan[1].At+bounds.Converge+3*calls.Hold, c.registry)
		require.Equal(t, c.registry != "eureka-preserving", calls.Deaths, c.registry)
		require.Zero(t, calls.Lease, c.registry)
	}
}

func TestFileAppliesAsWritten(t *testing.T) {
	written, err := scenarios.Find("leader-killed")
	require.NoError(t, err)
	written.File = "mine.yaml"
	written.Expect = scenarios.Expect{
		verdict.Kept: verdict.Holds, verdict.Expiry: verdict.Holds, verdict.NoGhost: verdict.Violated,
	}
	written.Bounds = history.Bounds{
		Converge: 7 * time.Second, UnhealthyAfter: 8 * time.Second, RemovedAfter: 9 * time.Second,
		ExpirySlack: time.Second,
	}
	written.Sometimes = []history.Condition{history.WriteRefused, history.ViewsDiffered}
	for _, name := range []string{"etcd", "consul", "eureka-preserving"} {
		registry, _, err := known.Find(name)
		require.NoError(t, err)
		fitted, err := fit.ToContract(system.Registry(registry, ""), written)
		require.NoError(t, err)
		require.Equal(t, written.Expect, fitted.Expect, name)
		require.Equal(t, written.Bounds, fitted.Bounds, name)
		require.Equal(t, written.Sometimes, fitted.Sometimes, name)
	}
}

// agreeing is a driver that sets only Agrees.
type agreeing struct{ registries.Registry }

func (agreeing) Facts() registries.Facts {
	return registries.Facts{Promises: registries.Promises{Agrees: true}}
}

func TestAgreesImpliesKeptAndSpread(t *testing.T) {
	require.True(t, system.Registry(agreeing{}, "").Promises(verdict.Kept))
	require.True(t, system.Registry(agreeing{}, "").Promises(verdict.Spread))
}
