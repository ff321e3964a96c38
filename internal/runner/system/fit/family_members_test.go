package fit_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source"
	"muster/model/run"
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
	for _, name := range []string{"etcd", "consul", "nats"} {
		members := pairsFor(t, registry(t, name))
		isRejoin := func(m fit.Member) bool { return strings.Contains(m.Places[0], "a rejoin") }
		want := slices.DeleteFunc(slices.Clone(own), func(m fit.Member) bool { return m.Scenario.Cluster.Spares > 0 })
		if name == "etcd" { // it refuses a member without data
			want = slices.DeleteFunc(want, isRejoin)
		}
		require.Len(t, members, len(want), name)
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

func registry(t *testing.T, name string) system.Description {
	resolved, err := source.Spec{Registry: name}.Resolve()
	require.NoError(t, err)
	return resolved.Description
}

func TestOnlyWrongWallClocksLeaveExpiryUnjudged(t *testing.T) {
	for name, usesWallClock := range map[string]bool{"nats": true, "etcd": false} {
		for _, m := range pairsFor(t, registry(t, name)) {
			isJudged := !usesWallClock || !strings.Contains(m.Places[0], "a clock")
			for _, property := range []verdict.Property{verdict.Expiry, verdict.NoGhost} {
				names := func(o run.Omission) bool { return o.What == string(property) }
				require.Equal(t, isJudged, m.Scenario.Expect[property] != "", name, m.Places)
				require.Equal(t, !isJudged, slices.ContainsFunc(m.Omitted, names), name, m.Places)
			}
		}
	}
}

// placesOf returns the claims of the trials of every-place for one sync, which the first survey makes some time after
// it has begun its shutdown.
func placesOf(t *testing.T, d system.Description, after time.Duration) (claims []string) {
	family := scenarios.Families()[0]
	members, err := fit.Members(d, family)
	require.NoError(t, err)
	survey := members[0].Scenario
	site := scenarios.Site{Node: 1, Call: "sync in main.save@1", Times: []time.Duration{survey.Plan[0].At + after}}
	for _, trial := range fit.Branches(d, family, survey, []scenarios.Site{site}) {
		claims = append(claims, trial.Scenario.Claim)
	}
	return claims
}

func TestANodeThatHaltsOnDiskErrorsIsAlwaysRestarted(t *testing.T) {
	all := placesOf(t, registry(t, "etcd"), time.Second)
	require.Len(t, all, 3)
	require.Contains(t, all[2], "gets an I/O error.")
	require.Equal(t, all[:2], placesOf(t, registry(t, "nats"), time.Second))
}

func TestNoTrialAimsAtASyncThatEndsWithinAStep(t *testing.T) {
	require.NotEmpty(t, placesOf(t, system.OwnNode(), 0), "a sync of the strict disk takes time")
	require.Empty(t, placesOf(t, registry(t, "etcd"), 0))
}
