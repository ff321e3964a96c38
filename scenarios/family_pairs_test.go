package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/run"
)

func TestEveryPairOfSortsHasOneValidMember(t *testing.T) {
	tried := map[string]int{}
	for _, trial := range pairMembers() {
		tried[trial.Places[0]]++
		trial.Scenario.Name = everyPair().Name
		require.NoError(t, trial.Scenario.Validate(), trial.Places)
		require.Contains(t, trial.Scenario.Claim, trial.Places[0], "a failure names its pair")
	}
	require.Len(t, tried, len(pairMembers()), "each trial has its own name")
	sorts := faultSorts()
	for i, first := range sorts {
		require.Equal(t, 1, tried[first.name+" twice"])
		require.True(t, slices.ContainsFunc(pairMembers(), func(trial Trial) bool {
			return strings.HasPrefix(trial.Places[0], first.name+" (")
		}), "%s never outlasts the timers", first.name)
		require.Equal(t, 1, tried[first.name+", and a member that is added, replaced and removed"])
		for _, second := range sorts[i+1:] {
			require.Equal(t, 1, tried[first.name+" and "+second.name])
		}
	}
}

func TestEachFaultOfAPairMeetsTheOtherAtEachRole(t *testing.T) {
	isOf := func(sort faultSort, at target, step Step) bool {
		return slices.ContainsFunc(sort.forms(at), func(form Fault) bool {
			return form.Kind == step.Fault.Kind && slices.Equal(form.Roles(), step.Fault.Roles())
		})
	}
	sorts := faultSorts()
	for i, first := range sorts {
		for j, second := range sorts[i:] {
			rounds := pairRounds([2]faultSort{first, second}, j, tightBounds.Converge)
			for _, round := range rounds {
				require.LessOrEqual(t, round[1].At, round[0].At+round[0].Fault.For+time.Second)
			}
			if j == 0 && rounds[0][0].Fault.Kind == run.KindWipeDisk {
				for _, round := range rounds {
					require.Equal(t, round[0].Fault.On, round[1].Fault.On, "only one disk is lost at a time")
				}
				continue
			}
			for _, at := range [][2]target{{atLeader, atLeader}, {atFollower, atLeader}, {atLeader, atFollower}} {
				meets := func(round Plan) bool { return isOf(first, at[0], round[0]) && isOf(second, at[1], round[1]) }
				require.True(t, slices.ContainsFunc(rounds, meets), "%s and %s at %v", first.name, second.name, at)
			}
		}
	}
}

func TestEachFaultHasOppositeWritesThroughEachNodeToEachOtherOwner(t *testing.T) {
	for _, trial := range pairMembers() {
		s := trial.Scenario
		for _, step := range s.Plan {
			if !step.Fault.Optional {
				continue
			}
			routes := map[[2]int]bool{}
			for _, client := range s.Load.Scripted {
				var calls []model.Call
				for _, action := range client.Actions {
					if step.At < action.At && action.At < step.At+3*time.Second {
						calls = append(calls, action.Do)
					}
				}
				if client.Node != client.Owner && slices.Equal(calls, []model.Call{model.Register, model.Deregister}) {
					routes[[2]int{client.Node, client.Owner}] = true
				}
			}
			require.Len(t, routes, pairNodes*(pairNodes-1), "%s at %v", trial.Places, step.At)
		}
	}
}
