package fit_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source"
	"muster/scenarios"
)

// pairsFor returns the members of every-pair that a system can run.
func pairsFor(t *testing.T, d system.Description) []fit.Member {
	entry, err := scenarios.Find("every-pair")
	require.NoError(t, err)
	family, _ := entry.Family()
	require.Empty(t, fit.Skips(d, entry))
	members, err := fit.Members(d, family)
	require.NoError(t, err)
	for _, m := range members {
		require.NoError(t, m.Scenario.Validate(), m.Places)
	}
	return members
}

func TestPairsLoseOnlyTheClientsThatASystemCannotServe(t *testing.T) {
	own := pairsFor(t, system.OwnNode())
	require.NotEmpty(t, own[0].Scenario.Load.Scripted)
	for _, spec := range []source.Spec{{Registry: "etcd"}, {Registry: "consul"}, {Registry: "nats"}} {
		resolved, err := spec.Resolve()
		require.NoError(t, err)
		members := pairsFor(t, resolved.Description)
		require.Len(t, members, len(own))
		var omitted []string
		for _, o := range members[0].Omitted {
			omitted = append(omitted, o.What)
		}
		require.Subset(t, omitted, []string{"load.scripted", "load.servers"})
		require.Positive(t, members[0].Scenario.Load.Variety.Providers)
	}
	file, err := source.Spec{System: "../../../../examples/discovery/system.yaml"}.Resolve()
	require.NoError(t, err)
	require.NotEmpty(t, pairsFor(t, file.Description), "only those that wipe a disk are left out")
}

func TestLongFaultsOutlastTheTimersOfEachSystem(t *testing.T) {
	length := func(d system.Description) time.Duration {
		for _, m := range pairsFor(t, d) {
			if plan := m.Scenario.Plan; strings.HasSuffix(m.Places[0], "beyond all timers") {
				return plan[1].At - plan[0].At
			}
		}
		return 0
	}
	require.Greater(t, length(system.OwnNode()), 3*time.Minute+20*time.Second, "it keeps copies for three minutes")
	retaining := slowRegistry()
	retaining.facts.Promises.Retention = 15 * time.Minute
	require.Less(t, length(system.Registry(slowRegistry(), "")), 15*time.Minute)
	require.Greater(t, length(system.Registry(retaining, "")), 15*time.Minute)
}
