package registrytest_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/registries/registrytest"
)

func TestUnhurriedSlowsDownUntilACheckPasses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for needs, want := range map[time.Duration][]time.Duration{1: {1}, 2: {1, 2}, 4: {1, 2, 4}} {
			var tried []time.Duration
			registrytest.Unhurried(t, func(attempt testing.TB, slower time.Duration) {
				tried = append(tried, slower)
				require.Equal(t, slower == 4, attempt == t, "the last attempt fails the test")
				require.Equal(attempt, needs, slower)
			})
			require.Equal(t, want, tried)
		}
	})
}
