package explore

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/registries"
	"muster/registries/consul"
	"muster/registries/etcd"
	"muster/registries/nats"
	"muster/scenarios"
)

// casesOf draws the first cases of a search, as a comparison does.
func casesOf(t *testing.T, d system.Description, count int) (all []Case) {
	space, err := SpaceOf(d, scenarios.PreemptSome, nil)
	require.NoError(t, err)
	require.NoError(t, space.Validate())
	g := Generator{space, []scenarios.Role{scenarios.Any, scenarios.Leader}}
	random := rand.New(rand.NewPCG(1, 1))
	for number := range count {
		c := g.Next(number, random)
		require.NoError(t, c.validate(), c.Scenario.Text())
		requireHealed(t, c)
		all = append(all, c)
	}
	return all
}

func TestASearchDrawsAllThatADriverOffers(t *testing.T) {
	slow.Test(t, "it draws 600 cases")
	common := []string{"one node", "short lease", "store", "store burst", "store timer", "store catch-up"}
	for registry, own := range map[registries.Registry][]string{
		etcd.Registry{}: {
			"new leases", "leaderless watches", "no keepalives", "impatient keepalives", "reads through the leader",
			"rare keepalives",
		},
		nats.Registry{}:   {"short markers", "watched markers", "server defaults"},
		consul.Registry{}: {"reads through the leader", "server defaults", "long watches"},
	} {
		d := system.Registry(registry, "")
		seen := map[string]bool{}
		judged := map[verdict.Property]bool{}
		for _, c := range casesOf(t, d, 200) {
			for _, name := range append(c.uses(), c.Special) {
				seen[name] = true
			}
			for property := range c.Scenario.Expect {
				require.True(t, property == verdict.Running || d.Promises(property), property)
				judged[property] = true
			}
			losesPower := slices.Contains(c.Scenario.Plan.Kinds(), run.KindCrash)
			if losesPower && c.load().Etcd.Keepalives != nil {
				require.NotContains(t, c.Scenario.Expect, verdict.Pushed)
			}
			if ttl := c.load().MarkerTTL; ttl > 0 && ttl < c.settled()-c.from() {
				require.NotContains(t, c.Scenario.Expect, verdict.Pushed)
				require.False(t, c.variety().Watchers, "it may miss a marker")
			}
			syncsLate := registry == nats.Registry{} && c.Scenario.Cluster.Defaults == scenarios.ServerDefaults
			require.False(t, losesPower && syncsLate, "NATS promises nothing in a power cut with its defaults")
		}
		require.Subset(t, slices.Collect(maps.Keys(seen)), slices.Concat(common, own), d.Server.Name)
		for _, u := range choices {
			require.Equal(t, slices.Contains(slices.Concat(common, own), u.name), seen[u.name], u.name)
		}
		require.True(t, judged[verdict.Stored])
		require.Equal(t, registry == etcd.Registry{}, judged[verdict.Watched])
	}
}

func TestSomeBurstsResetConnectionsRepeatedly(t *testing.T) {
	d := system.Registry(consul.Registry{}, "")
	g := Generator{Space{Registry: consul.Registry{}, described: &d}, []scenarios.Role{scenarios.Any}}
	random := rand.New(rand.NewPCG(1, 1))
	var most int
	for range 100 {
		c, possible := g.search().drawStoreBurst(random)
		require.True(t, possible)
		isOther := func(step scenarios.Step) bool { return step.Fault.Kind != run.KindReset }
		most = max(most, len(slices.DeleteFunc(c.Scenario.Plan, isOther)))
	}
	require.Greater(t, most, 2)
}

func TestARegistryIsAlsoUsedAsAStore(t *testing.T) {
	d := system.Registry(etcd.Registry{}, "")
	var stalls, resumes bool
	for _, c := range casesOf(t, d, 180) {
		if c.load().Store == "" {
			continue
		}
		require.NotContains(t, c.Scenario.Cluster.Settings, "auto-compaction-retention")
		stalls = stalls || c.load().StoreFeatures.WatchStall > 0
		resumes = resumes || c.load().WatchFor > 0
	}
	require.True(t, stalls && resumes)
}

func TestFaultsEndJustBeforeAndJustAfterEachTimer(t *testing.T) {
	d := system.Registry(etcd.Registry{}, "")
	s := dry(Options{Space: Space{Registry: etcd.Registry{}, described: &d}})
	random := rand.New(rand.NewPCG(1, 1))
	var below, above, hangs bool
	for range 100 {
		c, possible := s.drawTimedStore(random)
		if !possible {
			continue
		}
		plan := c.Scenario.Plan
		length := endOf(plan) - plan[0].At
		if plan[0].Fault.Kind == run.KindSlowDisk {
			length = plan[0].Fault.Delay
			hangs = true
		}
		deadlines := fit.DeadlinesOf(d, c.Scenario)
		timers := []time.Duration{deadlines.Election, 4 * deadlines.Election, deadlines.Lease}
		timers = slices.DeleteFunc(timers, func(timer time.Duration) bool {
			return length < timer*79/100 || length > timer*151/100
		})
		require.NotEmpty(t, timers, c.Scenario.Text())
		below = below || length < slices.Min(timers)
		above = above || length > slices.Max(timers)
	}
	require.Equal(t, [3]bool{true, true, true}, [3]bool{below, above, hangs})
}

// triggered returns the conditions that some of the cases have.
func triggered(cases []Case) map[registries.Condition]bool {
	has := map[registries.Condition]bool{}
	note := func(condition registries.Condition, met bool) {
		if met {
			has[condition] = true
		}
	}
	for _, c := range cases {
		plan := c.Scenario.Plan
		note(registries.StrictDisk, c.Scenario.Cluster.Disk == scenarios.StrictDisk)
		note(registries.PastReads, c.load().StoreFeatures.PastReads)
		staysCut := c.Standing != nil && c.Standing.Kind == run.KindIsolate
		note(registries.CutOffSubscribers, staysCut && c.variety().Watchers)
		keepsServers := c.Scenario.Cluster.Settings["autopilot.cleanup_dead_servers"] == "false"
		isConsul := c.Scenario.Cluster.Settings["raft_snapshot_interval"] != ""
		note(registries.DeadServerCleanup, isConsul && c.Scenario.Cluster.Defaults != "" && !keepsServers)
		note(registries.BitRot, slices.Contains(plan.Kinds(), run.KindBitRot))
		note(registries.MemberRemoval, c.load().StoreFeatures.RemoveAt > 0)
		for i, step := range plan {
			isLong := step.Fault.Kind == run.KindIsolate && endOf(plan[i:])-step.At > 20*time.Second
			resets := func(s scenarios.Step) bool { return s.Fault.Kind == run.KindReset && s.At == endOf(plan[i:]) }
			note(registries.SilentHeal, isLong && !slices.ContainsFunc(plan, resets))
		}
	}
	return has
}

func TestASearchAvoidsTheTriggersOfItsVersion(t *testing.T) {
	slow.Test(t, "it draws 1,800 cases")
	type conditions = []registries.Condition
	const disk, heal, rot = registries.StrictDisk, registries.SilentHeal, registries.BitRot
	const past, removal, cut = registries.PastReads, registries.MemberRemoval, registries.CutOffSubscribers
	withTriggers := system.Registry(etcd.Registry{}, "3.6.16")
	withTriggers.DrawsTriggers = true
	for _, test := range []struct {
		system.Description
		drawn conditions
	}{
		{system.Registry(etcd.Registry{}, "3.6.16"), conditions{cut, rot, removal}},
		{system.Registry(etcd.Registry{}, "3.6.18"), conditions{cut, rot, removal, heal}},
		{system.Registry(etcd.Registry{}, "3.7.5"), conditions{cut, rot, removal, heal, past}},
		{withTriggers, conditions{cut, rot, removal, heal, past, disk}},
		{system.Registry(nats.Registry{}, "2.15.2"), nil}, // its long cuts come from every-pair
		{system.Registry(consul.Registry{}, "1.12.9"), conditions{cut, removal, heal}},
	} {
		has := triggered(casesOf(t, test.Description, 300))
		require.ElementsMatch(t, test.drawn, slices.Collect(maps.Keys(has)), test.Server.ID)
	}
}

func TestASearchCanAvoidWrongClocks(t *testing.T) {
	slow.Test(t, "it draws 300 cases")
	ofClock := func(step scenarios.Step) bool { return step.Fault.Kind.Family() == run.ClockFamily }
	hasWrongClock := func(c Case) bool { return slices.ContainsFunc(c.Scenario.Plan, ofClock) }
	d := system.Registry(etcd.Registry{}, "")
	d.Triggers = []registries.Trigger{{Bug: "stamps", Condition: registries.WrongClocks}}
	require.False(t, slices.ContainsFunc(casesOf(t, d, 150), hasWrongClock))
	d.DrawsTriggers = true
	require.True(t, slices.ContainsFunc(casesOf(t, d, 150), hasWrongClock))
}

func TestCasesOfAnEarlierBuildLoseTheirTriggers(t *testing.T) {
	d := system.Registry(nats.Registry{}, "")
	c := small(nil, writers, watchers)
	c.Scenario.Cluster.Disk = scenarios.StrictDisk
	c.Standing = new(scenarios.Isolate(scenarios.Node(1)))
	require.Len(t, triggered([]Case{c}), 2)
	require.Empty(t, triggered([]Case{Space{described: &d}.withoutTriggers(c)}))
	d.DrawsTriggers = true
	require.Equal(t, c, Space{described: &d}.withoutTriggers(c))
}

func TestAnEarlierCaseGetsTheSettingsThatAvoidTriggers(t *testing.T) {
	d := system.Registry(consul.Registry{}, "")
	c := small(nil, providers)
	c.Scenario.Cluster.Defaults = scenarios.ServerDefaults
	repeated := Space{described: &d}.withoutTriggers(c)
	require.Equal(t, "false", repeated.Scenario.Cluster.Settings["autopilot.cleanup_dead_servers"])
	require.Empty(t, c.Scenario.Cluster.Settings)
}

func TestAnExpectationReturnsWithAnotherPlan(t *testing.T) {
	space := Space{Registry: nats.Registry{}}
	c := small(nil, providers, silentClients)
	space.spare(&c, scenarios.Plan{scenarios.At(faultsFrom, scenarios.ClockJump(scenarios.Any, time.Minute))})
	require.NotContains(t, c.Scenario.Expect, verdict.Expiry)
	require.Contains(t, preemptAlone(c, rand.New(rand.NewPCG(1, 1))).Scenario.Expect, verdict.Expiry)
	space.spare(&c, nil)
	require.Equal(t, small(nil, providers, silentClients).Scenario.Expect, c.Scenario.Expect)
}

func TestARegistryNeedsAPropertyBesidesThoseOfItsStore(t *testing.T) {
	require.NoError(t, Space{Registry: etcd.Registry{}, Ignored: []verdict.Property{verdict.Watched}}.Validate())
	require.ErrorContains(t, Space{Registry: etcd.Registry{}, Ignored: Properties}.Validate(), "all properties")
}

func TestASearchForRacesUsesTheStoreToo(t *testing.T) {
	d := system.Registry(etcd.Registry{}, "")
	s := dry(Options{Space: Space{Registry: etcd.Registry{}, described: &d, Preempting: scenarios.PreemptAll}})
	c := s.planned(3).trunk
	require.NotEmpty(t, c.load().Store)
	require.Contains(t, c.Scenario.Plan.Kinds(), run.KindPreempt)
}
