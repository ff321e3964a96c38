package explore

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/engine/systemfile"
	"muster/scenarios"
)

// Cases suit a registry's lease and start, and a saved corpus accepts them.
func TestCasesFollowThePromises(t *testing.T) {
	for _, lease := range []time.Duration{3 * time.Second, 90 * time.Second, 10 * time.Minute} {
		file := &systemfile.File{Settings: systemfile.Settings{
			Adapter: "/adapter", Startup: time.Minute, Promises: systemfile.Promises{Lease: lease},
		}}
		g, random := Generator{Space{Registry: file}, []scenarios.Role{scenarios.Any}}, rand.New(rand.NewPCG(1, 2))
		var longest time.Duration
		for range 200 {
			c := g.Draw(random)
			require.NoError(t, c.validate())
			require.Equal(t, lease, c.Scenario.Bounds.RemovedAfter)
			require.Greater(t, c.Scenario.Lasts, c.Until+c.Scenario.Bounds.Converge)
			for _, step := range c.foreground() {
				require.Greater(t, step.At, time.Minute)
			}
			longest = max(longest, c.Until-c.from())
		}
		require.Greater(t, longest, 2*lease)
	}
}
