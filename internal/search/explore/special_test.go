package explore

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/registries/etcd"
	"muster/scenarios"
)

func TestSpecialRoundsTakeTurns(t *testing.T) {
	marks := map[string]func(*Case) bool{
		"fuzz":      func(c *Case) bool { return c.Fuzz },
		modeledCase: func(c *Case) bool { return c.Scenario.Expect[verdict.Answers] == verdict.Holds },
		runbookCase: func(c *Case) bool { return c.Standing != nil },
		"whole API": func(c *Case) bool { return len(c.Scenario.Plan) == 6 && c.shares() },
		"crowd":     func(c *Case) bool { return c.load().EphemeralClients > 256 },
	}
	kindsOf := func(space Space) map[string]int {
		s, kinds := dry(Options{Space: space}), map[string]int{}
		for number := range len(nodeSpecials) * len(usualCycle) { // a cycle has three special rounds
			if s.turnOf(number).kind != specialRound {
				continue
			}
			c := s.planned(number).trunk
			require.NoError(t, c.validate())
			requireHealed(t, c)
			if c.Special != "" {
				require.True(t, marks[c.Special](&c), c.Special)
				kinds[c.Special]++
			}
		}
		return kinds
	}
	all := map[string]int{"fuzz": 9, runbookCase: 6, "whole API": 6, "crowd": 3}
	for _, space := range []Space{{Protocol: model.GRPC}, {Profile: scenarios.Nacos1}} {
		require.Equal(t, all, kindsOf(space))
	}
	all[modeledCase] = 6
	require.Equal(t, all, kindsOf(Space{}))
	delete(all, runbookCase)
	require.Equal(t, all, kindsOf(Space{lacks: []string{membersFlag}}))
	require.Empty(t, kindsOf(Space{AsNacos: true}))
}

func TestMixesNameUsages(t *testing.T) {
	for _, m := range []mix{checkup, wholeAPI, light, crowd} {
		for name := range m.percents {
			hasName := func(u usage) bool { return u.name == name }
			require.True(t, slices.ContainsFunc(slices.Concat(usages, choices), hasName), name)
		}
	}
}

func TestARunbookKeepsAMajorityOfTheOldAndTheNewMembers(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 300 {
		c, possible := Space{}.drawRunbook(random)
		require.True(t, possible)
		require.NoError(t, c.validate())
		running := map[scenarios.Role]bool{} // by member
		for number := range c.Scenario.Cluster.Nodes {
			running[scenarios.Node(number+1)] = true
		}
		var changed time.Duration
		for i, step := range c.Scenario.Plan {
			kind, before := step.Fault.Kind, len(running)
			if kind.Family() == run.ClockFamily {
				continue
			}
			on := append(slices.Concat(step.Fault.Sides...), step.Fault.On...)
			_, member := running[on[0]]
			require.Equal(t, kind != run.KindAddNode && kind != run.KindRelistNode, member)
			if running[on[0]] = kind == run.KindRestart; member && kind.Family() == run.MembershipFamily {
				delete(running, on[0])
			}
			if kind.Family() == run.MembershipFamily {
				changed = step.At
			}
			if next := c.Scenario.Plan[i+1:]; kind == run.KindKill && len(next) > 0 &&
				next[0].Fault.Kind == run.KindRestart && next[0].At == step.At+time.Second {
				require.GreaterOrEqual(t, step.At-changed, 4*time.Second, "the change must be complete")
				continue // it returns with its data
			}
			voters := 0 // a newcomer is none yet
			for _, runs := range running {
				if runs {
					voters++
				}
			}
			require.Greater(t, 2*voters, before, c.Scenario.Text())
			if !member || kind == run.KindReplaceNode {
				running[on[len(on)-1]] = true
			}
		}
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
