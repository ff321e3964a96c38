package explore

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/harness/systemfile"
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
			plan := c.foreground()
			for i, step := range plan {
				if i > 0 && !c.Single {
					longest = max(longest, step.At-plan[i-1].At)
				}
				require.Greater(t, step.At, time.Minute)
			}
		}
		require.Greater(t, longest, lease, "some faults outlast the lease")
	}
}
