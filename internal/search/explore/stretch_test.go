package explore

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/internal/runner/system/source/systemfile"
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

func TestASearchUsesWhatASystemDeclares(t *testing.T) {
	everywhere := []string{
		"providers", "shared services", "lapses", "latency", "whole API", "large values", "crowd",
	}
	watching := []string{"consumers", "watchers"}
	storing := []string{"rivals", "sparse writes", "sync time"}
	for _, promises := range []systemfile.Promises{
		{Lease: 15 * time.Second}, {Lease: 90 * time.Second, Watches: true}, {Lease: time.Minute, Persistent: true},
	} {
		file := &systemfile.File{
			Settings: systemfile.Settings{Adapter: "/adapter", Startup: time.Minute, Promises: promises},
		}
		g, random := Generator{Space{Registry: file}, []scenarios.Role{scenarios.Any}}, rand.New(rand.NewPCG(1, 2))
		used := map[string]bool{}
		for number := range 200 {
			c := g.Next(number, random)
			require.NoError(t, c.validate())
			require.Greater(t, c.Scenario.Lasts, c.Until+c.Scenario.Bounds.Converge)
			for _, step := range c.Scenario.Plan {
				require.Greater(t, step.At, time.Minute, c.Special)
			}
			for _, name := range append(c.uses(), c.Special) {
				used[name] = true
			}
		}
		for _, name := range slices.Concat(everywhere, watching, storing, []string{"operators", "servers", "fuzz"}) {
			want := slices.Contains(everywhere, name) || promises.Watches && slices.Contains(watching, name) ||
				promises.Persistent && slices.Contains(storing, name)
			assert.Equal(t, want, used[name], "%s with %+v", name, promises)
		}
	}
}
