package simulated

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/scenarios"
)

// resolved returns a valid scenario with a seed.
func resolved(t testing.TB, s scenarios.Scenario, seed uint64) scenarios.Resolved {
	t.Helper()
	r, err := scenarios.Resolve(s, seed)
	require.NoError(t, err)
	return r
}
