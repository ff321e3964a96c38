package explore

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

func TestSpecialRoundsTakeTurns(t *testing.T) {
	kindsOf := func(space Space) map[string]int {
		s, kinds := dry(Options{Space: space}), map[string]int{}
		for number := specialEvery - 1; number < 2*len(specials)*specialEvery; number += specialEvery {
			c := s.planned(number).trunk
			require.NoError(t, c.validate())
			requireHealed(t, c)
			switch {
			case c.Fuzz:
				kinds["fuzz"]++
			case c.variety().Rivals == 9:
				kinds["contest"]++
			case c.Runbook:
				kinds["runbook"]++
			case len(c.Scenario.Plan) == 0 && c.shares():
				kinds["whole API"]++
			case c.Until > 100*time.Second && len(c.foreground()) > 1:
				kinds["long outage"]++
			}
		}
		return kinds
	}
	all := map[string]int{"fuzz": 8, "runbook": 4, "whole API": 2, "long outage": 2, "contest": 2}
	for _, space := range []Space{{}, {Protocol: model.GRPC}, {Profile: scenarios.Nacos1}} {
		require.Equal(t, all, kindsOf(space))
	}
	delete(all, "runbook")
	require.Equal(t, all, kindsOf(Space{lacks: []string{membersFlag}}))
	require.Empty(t, kindsOf(Space{AsNacos: true}))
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
		for _, step := range c.Scenario.Plan {
			kind, before := step.Fault.Kind, len(running)
			on := append(slices.Concat(step.Fault.Sides...), step.Fault.On...)
			_, member := running[on[0]]
			require.Equal(t, kind != run.KindAddNode && kind != run.KindRelistNode, member)
			if running[on[0]] = kind == run.KindRestart; member && kind.Family() == run.MembershipFamily {
				delete(running, on[0])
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
