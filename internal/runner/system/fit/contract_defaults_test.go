package fit_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/registries/known"
	"muster/scenarios"
)

func TestDefaultsOfAFileFollowTheRegistry(t *testing.T) {
	path := filepath.Join(t.TempDir(), "own.yaml")
	require.NoError(t, os.WriteFile(path, []byte("plan: [{at: 15s, fault: {kind: kill, on: [leader]}}]"), 0o666))
	read, err := scenarios.ReadFile(path)
	require.NoError(t, err)
	for _, name := range []string{"etcd", "zookeeper", "consul", "eureka", "eureka-preserving"} {
		registry, _, err := known.Find(name)
		require.NoError(t, err)
		s, _, err := fit.Adapt(system.Registry(registry, ""), read[0])
		require.NoError(t, err)
		require.NoError(t, s.Validate())
		for property := range s.Expect {
			isPromised := system.Registry(registry, "").Promises(property)
			require.True(t, property == verdict.Running || isPromised, "%s: %s", name, property)
		}
		require.Equal(t, system.Registry(registry, "").Promises(verdict.Pushed), s.Load.Subscribers > 0, name)
		bounds := s.Bounds.OrDefaults()
		require.Greater(t, s.Load.Stop, 15*time.Second+max(bounds.Converge, bounds.Detect), name)
		if !system.Registry(registry, "").Promises(verdict.Expiry) {
			require.False(t, s.Load.SteadyCalls.Deaths, name)
			continue
		}
		require.Contains(t, s.Expect, verdict.Expiry, name)
		require.Greater(t, s.Lasts, s.Load.Stop+bounds.RemovedAfter+bounds.ExpirySlack, name)
	}
}
