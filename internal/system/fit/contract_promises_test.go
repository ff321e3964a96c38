package fit_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/system"
	"muster/internal/system/fit"
	"muster/registries"
	"muster/registries/known"
	"muster/scenarios"
)

// Each registry is judged on what it promises under faults, and the run is long enough to judge it.
func TestFitJudgesWhatIsPromised(t *testing.T) {
	killed, err := scenarios.Find("leader-killed")
	require.NoError(t, err)
	killed.Expect = killed.Expect.With(scenarios.Expect{checker.Spread: checker.Holds})
	type properties = []checker.Property
	for _, c := range []struct {
		registry        string
		judged, ignored properties
	}{
		{"etcd", properties{checker.Kept, checker.Spread}, properties{checker.MonotonicReads}},
		{"zookeeper", properties{checker.MonotonicReads, checker.Kept}, properties{checker.Linearizable}},
		{"consul", properties{checker.Converged, checker.NoLoss}, properties{checker.Kept, checker.Spread}},
		{"consul", properties{checker.NoGhost}, nil},
		{"nats", properties{checker.NoGhost}, nil},
		{"zookeeper", properties{checker.NoGhost}, nil},
		{"eureka", properties{checker.Converged}, properties{checker.Kept, checker.NoGhost}},
		{"eureka-preserving", nil, properties{checker.Converged}},
	} {
		registry, _, err := known.Find(c.registry)
		require.NoError(t, err)
		fitted, err := fit.ToContract(system.Registry(registry, ""), killed)
		require.NoError(t, err)
		require.NoError(t, fitted.Validate())
		require.Subset(t, slices.Collect(maps.Keys(fitted.Expect)), c.judged, c.registry)
		for _, property := range c.ignored {
			require.NotContains(t, fitted.Expect, property, c.registry)
		}
		calls, bounds := fitted.Load.RollCalls, fitted.Bounds.OrDefaults()
		require.Len(t, calls, 2, c.registry)
		require.Greater(t, calls[0].From, fitted.Plan[0].At+fitted.Plan[0].Within+bounds.Detect, c.registry)
		require.Equal(t, fitted.Plan[1].At, calls[0].From+calls[0].For, c.registry)
		require.Greater(t, calls[1].From, fitted.Plan[1].At+bounds.Converge, c.registry)
		require.Equal(t, c.registry != "eureka-preserving", calls[1].Expiry, c.registry)
	}
}

func TestFileAppliesAsWritten(t *testing.T) {
	written, err := scenarios.Find("leader-killed")
	require.NoError(t, err)
	written.File = "mine.yaml"
	written.Expect = scenarios.Expect{
		checker.Kept: checker.Holds, checker.Expiry: checker.Holds, checker.NoGhost: checker.Violated,
	}
	written.Bounds = checker.Bounds{
		Converge: 7 * time.Second, UnhealthyAfter: 8 * time.Second, RemovedAfter: 9 * time.Second,
		ExpirySlack: time.Second,
	}
	written.Sometimes = []checker.Condition{checker.WriteRefused, checker.ViewsDiffered}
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
	require.True(t, system.Registry(agreeing{}, "").Promises(checker.Kept))
	require.True(t, system.Registry(agreeing{}, "").Promises(checker.Spread))
}
