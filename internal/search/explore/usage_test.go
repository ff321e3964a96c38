package explore

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/model"
	"muster/model/testing/slow"
)

func TestUsagesMeetEachOtherAndAreSometimesAbsent(t *testing.T) {
	slow.Test(t, "it draws 10,000 cases")
	const cases = 10_000
	random, met := rand.New(rand.NewPCG(1, 1)), map[[2]string]int{}
	for range cases {
		c := Space{}.draw(random)
		uses := c.uses()
		for _, a := range uses {
			for _, b := range uses {
				met[[2]string{a, b}]++
			}
		}
	}
	for _, a := range usages {
		if slices.Contains(a.needs, basicCalls) { // TestASearchUsesWhatASystemDeclares requires it of registries
			require.Zero(t, met[[2]string{a.name, a.name}], a.name)
			continue
		}
		require.Greater(t, met[[2]string{a.name, a.name}], cases/50, a.name)
		require.Less(t, met[[2]string{a.name, a.name}], cases*4/5, a.name)
		for _, b := range usages {
			if a.fits == nil && b.fits == nil {
				require.Greater(t, met[[2]string{a.name, b.name}], cases/50, "%s with %s", a.name, b.name)
			}
		}
	}
}

func TestNoCaseUsesWhatTheNodeLacks(t *testing.T) {
	slow.Test(t, "it tries many generated cases")
	random := rand.New(rand.NewPCG(1, 1))
	for _, o := range offers {
		needs := func(u usage) bool { return slices.Contains(u.needs, o.name) }
		if !slices.ContainsFunc(usages, needs) { // then only a modeled case uses it
			request := map[string]string{catalogRoutes: "/catalog/", secondStreams: "ConnectionSetupRequest"}[o.name]
			require.NotEmpty(t, request, o.name)
			c, _ := Space{lacks: []string{o.name}}.drawModeled(random)
			require.NotContains(t, c.Scenario.Text(), request)
		}
		for range 200 {
			c := Space{lacks: []string{o.name}}.draw(random)
			require.False(t, slices.ContainsFunc(usages, func(u usage) bool { return needs(u) && u.in(&c) }), o.name)
		}
	}
}

func TestAllClientsAreServedAndJudgedTogether(t *testing.T) {
	slow.Test(t, "it makes many runs")
	for _, probe := range []model.Probe{model.ProbeHTTP, model.ProbeBusy, model.ProbeNone} {
		c := small(nil, writers, providers, sharedServices, consumers, operators, servers, rivals, batchers, watchers,
			sparseWriter, administration, mixedProtocols)
		v := c.variety()
		v.NewestAPI, v.Retries, v.Leases, v.Patches, v.Probe, v.Consumers = 3, true, true, true, probe, 1
		v.Roaming, v.Subscribing, v.SmallChanges, v.FullHeartbeats = true, true, true, true
		v.Repeats = true
		v.AlwaysFullHeartbeats = true
		v.DropOlderPushes = true
		v.Omissions, v.Extremes, v.Lapses = true, probe == model.ProbeHTTP, probe == model.ProbeNone
		c.load().Stop = 25 * time.Second
		c.load().Silences = []model.Silence{{Client: 1, From: 7 * time.Second}}
		c.thinLoad()
		c.schedule(system.OwnNode())
		delete(c.Scenario.Expect, verdict.Spread) // it needs a fault
		entry, err := opened(t, t.TempDir()).Try(t.Context(), c)
		require.NoError(t, err)
		require.Nil(t, entry.Failure)
		require.Empty(t, entry.Undecided)
	}
}
