package explore

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/registries/consul"
	"muster/registries/etcd"
	"muster/registries/nats"
	"muster/scenarios"
)

// tours draws some tours of a space.
func tours(t *testing.T, space Space, count int) (all []Case) {
	t.Helper()
	s, random := dry(Options{Space: space}), rand.New(rand.NewPCG(1, 1))
	for range count {
		c := s.specialNamed(tourCase, random)
		require.Equal(t, tourCase, c.Special)
		require.NoError(t, c.validate(), c.Scenario.Text())
		requireHealed(t, c)
		all = append(all, c)
	}
	return all
}

func TestToursHaveTheFaultsThatTheirSystemCanHave(t *testing.T) {
	everywhere := []run.Kind{run.KindIsolate, run.KindPause, run.KindKill}
	links := []run.Kind{run.KindPartition, run.KindCut}
	members := []run.Kind{run.KindUnlistNode, run.KindReplaceNode}
	for name, test := range map[string]struct {
		space      Space
		has, lacks []run.Kind
	}{
		"own node": {Space{}, append([]run.Kind{run.KindClockJump, run.KindDiskErrors}, members...), nil},
		"no file":  {Space{lacks: []string{membersFlag}}, nil, members},
		"calm":     {Space{Preempting: scenarios.PreemptNone}, nil, []run.Kind{run.KindPreempt}},
		"etcd":     {Space{Registry: etcd.Registry{}}, links, members},
		"NATS":     {Space{Registry: nats.Registry{}}, nil, append(links, run.KindClockJump)},
		"Consul":   {Space{Registry: consul.Registry{}}, []run.Kind{run.KindPreempt}, members},
	} {
		t.Run(name, func(t *testing.T) {
			var kinds []run.Kind
			for _, c := range tours(t, test.space, 60) {
				kinds = append(kinds, c.Scenario.Plan.Kinds()...)
			}
			assert.Subset(t, kinds, slices.Concat(everywhere, test.has))
			for _, kind := range test.lacks {
				assert.NotContains(t, kinds, kind)
			}
		})
	}
}

func TestToursOfNATSCutOffOnlyFollowers(t *testing.T) {
	for _, c := range tours(t, Space{Registry: nats.Registry{}}, 30) {
		for _, step := range c.Scenario.Plan {
			if step.Fault.Kind.Cuts() {
				require.Equal(t, scenarios.Side(scenarios.Follower), step.Fault.On)
			}
		}
	}
}

func TestToursJudgeEachEpisodeToItsEnd(t *testing.T) {
	var longest time.Duration
	for _, c := range tours(t, Space{}, 100) {
		plan, calls, bounds := c.Scenario.Plan, c.load().RollCalls, c.Scenario.Bounds.OrDefaults()
		require.Greater(t, len(calls), 1)
		for i, step := range plan {
			isTooSoon := func(call model.RollCall) bool {
				return step.At < call.From+call.For && call.From < step.At+bounds.Converge
			}
			require.False(t, slices.ContainsFunc(calls, isTooSoon), c.Scenario.Text())
			if step.Fault.Kind == run.KindIsolate {
				longest = max(longest, endOf(plan[i:])-step.At)
			}
		}
		for _, death := range c.load().Silences {
			awaitsExpiry := func(call model.RollCall) bool { return call.Expiry && call.From > death.From }
			require.True(t, death.From > c.Until || slices.ContainsFunc(calls, awaitsExpiry))
		}
		if i := slices.IndexFunc(plan, endsProcess); i >= 0 {
			require.Contains(t, c.load().Silences, model.Silence{Client: 4, From: plan[i].At})
		}
		if i := slices.IndexFunc(plan, needsBoot); i >= 0 {
			require.Equal(t, time.Second, c.load().PauseAt(plan[i].At, time.Second), "a lull during a fault")
		}
		require.Greater(t, c.load().PauseAt(calls[len(calls)-1].From, time.Second), time.Second)
	}
	require.Greater(t, longest, 3*time.Minute)
}

func TestToursStopNodesJustAfterInstancesHaveExpired(t *testing.T) {
	for _, space := range []Space{{}, {Registry: etcd.Registry{}}, {Registry: consul.Registry{}}} {
		stopping := 0
		for _, c := range tours(t, space, 40) {
			bounds := c.Scenario.Bounds.OrDefaults()
			age := bounds.RemovedAfter + bounds.ExpirySlack + bounds.Sync
			i := slices.IndexFunc(c.Scenario.Plan, endsProcess)
			if i < 0 || c.Scenario.Plan[i].At-age <= c.from() {
				continue
			}
			stopping++
			diesLater := func(s model.Silence) bool { return s.From != c.Scenario.Plan[i].At-age }
			expired := slices.DeleteFunc(slices.Clone(c.load().Silences), diesLater)
			require.GreaterOrEqual(t, len(expired), c.Scenario.Cluster.Nodes, c.Scenario.Text())
		}
		require.Greater(t, stopping, 5)
	}
}

func TestAVariationOfATourKeepsItsLaterEpisodes(t *testing.T) {
	s, random := dry(Options{}), rand.New(rand.NewPCG(1, 1))
	varied := 0
	for _, parent := range tours(t, Space{}, 60) {
		at := parent.Scenario.Plan[0].At + time.Second
		b, possible := s.aimAtEvent(parent, Moment{At: at, Node: 1, Label: elected}, random)
		if parent.Runbook || !possible {
			continue
		}
		varied++
		require.NoError(t, b.validate())
		requireHealed(t, b.Case)
		require.NotEqual(t, parent.Scenario.Plan, b.Scenario.Plan)
		// The first episode has at most two roll calls.
		calls := parent.load().RollCalls
		isEarly := func(step scenarios.Step) bool { return step.At < calls[min(2, len(calls)-1)].From }
		require.Equal(t, slices.DeleteFunc(parent.foreground(), isEarly), slices.DeleteFunc(b.foreground(), isEarly))
	}
	require.Greater(t, varied, 10)
}

func TestTheNodePassesTours(t *testing.T) {
	slow.Test(t, "it makes long runs")
	for _, c := range tours(t, Space{}, 3) {
		entry, err := opened(t, t.TempDir()).Try(t.Context(), c)
		require.NoError(t, err)
		require.Nil(t, entry.Failure)
		require.Empty(t, entry.Unplayable)
		require.Empty(t, entry.Undecided)
		require.Contains(t, entry.Held, verdict.Expiry)
	}
}

func TestOnlyCasesWithSilentClientsExpectExpiry(t *testing.T) {
	for _, space := range []Space{{}, {Registry: etcd.Registry{}}} {
		s := dry(Options{Space: space})
		random := rand.New(rand.NewPCG(1, 1))
		for number := range 120 {
			c := s.special(number, random)
			if number%2 == 0 {
				c = s.fresh(random)
			}
			if c.heartbeats() && c.Allowed == nil && !c.Fuzz {
				require.Equal(t, c.fallsSilent() || c.hasVisitors(), c.Scenario.Expect[verdict.Expiry] != "", c.Special)
			}
		}
	}
}
