package explore

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/model/run"
	"muster/registries"
	"muster/registries/etcd"
	"muster/registries/nats"
	"muster/scenarios"
)

// lasting returns a plan with one fault and its remedy.
func lasting(fault scenarios.Fault, length time.Duration) scenarios.Plan {
	remedy := scenarios.Fault{Kind: fault.Kind.UndoneBy()[0]}
	return scenarios.Plan{scenarios.At(faultsFrom, fault), scenarios.At(faultsFrom+length, remedy)}
}

func TestOnlyLargeFaultsVoidAPromise(t *testing.T) {
	type properties = []verdict.Property
	const s, ms, node = time.Second, time.Millisecond, scenarios.Any
	const expiry, spread, ghost, kept = verdict.Expiry, verdict.Spread, verdict.NoGhost, verdict.Kept
	onNATS := nats.Registry{}
	onEtcd := etcd.Registry{}
	for name, test := range map[string]struct {
		registry registries.Registry
		plan     scenarios.Plan
		want     properties
	}{
		"slight drift": {onNATS, lasting(scenarios.ClockDrift(node, 100), 30*s), nil},
		"short drift":  {onNATS, lasting(scenarios.ClockDrift(node, 9000), 10*s), nil},
		"long drift":   {onNATS, lasting(scenarios.ClockDrift(node, 9000), 30*s), properties{expiry, spread}},
		"small offset": {onNATS, lasting(scenarios.ClockOffset(node, 100*ms), s), properties{expiry, spread}},
		"jump":         {onNATS, lasting(scenarios.ClockJump(node, -5*s), s), properties{expiry, spread, ghost}},
		"strobe":       {onNATS, lasting(scenarios.ClockStrobe(node, 5*s, s), s), properties{expiry, spread, ghost}},
		"frozen clock": {onNATS, lasting(scenarios.ClockFreeze(node), s), properties{expiry, spread}},
		"jump in etcd": {onEtcd, lasting(scenarios.ClockJump(node, -5*s), s), nil},
		"short cut":    {onNATS, lasting(scenarios.Isolate(node), 2*s), nil},
		"long cut":     {onNATS, lasting(scenarios.Isolate(node), 9*s), properties{kept}},
		"standing cut": {onNATS, lasting(scenarios.Isolate(node), s)[:1], properties{kept}},
		"cut in etcd":  {onEtcd, lasting(scenarios.Isolate(node), 9*s), nil},
		"slow disk":    {onEtcd, lasting(scenarios.SlowDisk(node, 300*ms), 9*s), nil},
		"short hang":   {onEtcd, lasting(scenarios.SlowDisk(node, 800*ms), 400*ms), nil},
		"longer hang":  {onEtcd, lasting(scenarios.SlowDisk(node, 3*s), s), properties{spread}},
		"many hangs":   {onEtcd, lasting(scenarios.SlowDisk(node, 800*ms), 9*s), properties{spread, kept}},
	} {
		c := small(nil, providers)
		c.expect(expiry, spread, ghost, kept)
		c.Scenario.Bounds = history.Bounds{RemovedAfter: 15 * s, ExpirySlack: 4 * s}
		Space{Registry: test.registry}.spare(&c, test.plan)
		assert.Equal(t, test.want, c.Unpromised, name)
	}
}

func TestClientsNeedKeepalivesOnlyForSilentConnections(t *testing.T) {
	const node = scenarios.Any
	for _, test := range []struct {
		fault  scenarios.Fault
		judged bool
	}{
		{scenarios.Kill(node), true},
		{scenarios.Isolate(node), true},
		{scenarios.Crash(node), false},
		{scenarios.Pause(node), false},
		{scenarios.Cut(node, scenarios.Clients), false},
	} {
		c := small(nil, providers, watchers, noKeepalives)
		c.dropUnpromised()
		Space{Registry: etcd.Registry{}}.spare(&c, lasting(test.fault, time.Second))
		for _, property := range []verdict.Property{verdict.Pushed, verdict.Available} {
			assert.Equal(t, test.judged, c.Scenario.Expect[property] != "", "%s under %s", property, test.fault.Kind)
		}
	}
}

func TestTheWatchersOfAVariationRestoreNoVoidPromise(t *testing.T) {
	g := Generator{Space{Registry: etcd.Registry{}}, []scenarios.Role{scenarios.Any}}
	parent := small(nil, providers, noKeepalives)
	parent.Standing = new(scenarios.Crash(scenarios.Node(1)))
	random := rand.New(rand.NewPCG(1, 1))
	for range 20 {
		c := g.Around(parent, 0, random)
		if c.Standing == parent.Standing {
			require.NotContains(t, c.Scenario.Expect, verdict.Pushed)
			return
		}
	}
	t.Fatal("no variation has kept the standing fault")
}

func TestRunsWithAVoidPromiseAreCounted(t *testing.T) {
	c := newCorpus()
	for _, unpromised := range [][]verdict.Property{{verdict.Kept}, nil, {verdict.Spread, verdict.Kept}} {
		e := Entry{Case: small(nil, providers)}
		e.Unpromised = unpromised
		require.NoError(t, c.Record([]Entry{e}))
	}
	require.Equal(t, map[verdict.Property]int{verdict.Kept: 2, verdict.Spread: 1}, c.progress().Unpromised)
}

func TestBridgesAndRingsAreSparedLikeOtherCuts(t *testing.T) {
	silent := system.Registry(etcd.Registry{}, "")
	silent.Triggers = []registries.Trigger{{Bug: "backoff", Condition: registries.SilentHeal}}
	for _, cut := range []scenarios.Fault{scenarios.Bridge(scenarios.Any), scenarios.MajorityRing()} {
		plan := scenarios.Plan{scenarios.At(faultsFrom, cut), scenarios.At(40*time.Second, scenarios.Heal())}
		c := small(plan, providers)
		require.True(t, slices.Contains(Space{described: &silent}.spare(&c, plan).Kinds(), run.KindReset), cut.Kind)
		require.Contains(t, Space{Registry: nats.Registry{}}.unpromisedUnder(&c, plan), verdict.Kept, cut.Kind)
	}
}
