package scenarios_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/scenarios"
)

func TestAnEpisodeOverlapsItsFaults(t *testing.T) {
	const s = time.Second
	n := scenarios.Node
	for name, c := range map[string]struct {
		episode scenarios.Episode
		want    scenarios.Plan
	}{
		"a clock stays wrong during the trigger": {
			scenarios.Episode{SetUp: scenarios.ClockFrozen, Trigger: scenarios.LeaderCutOff, Lead: 3 * s, Lasts: 9 * s},
			scenarios.Plan{
				scenarios.At(10*s, scenarios.ClockFreeze(scenarios.Leader)),
				scenarios.At(13*s, scenarios.Isolate(scenarios.Leader)),
				scenarios.At(22*s, scenarios.Heal()),
				scenarios.At(22*s, scenarios.ClockReset(scenarios.Victims)),
			},
		},
		"the absent node is not among those that restart": {
			scenarios.Episode{
				SetUp: scenarios.AbsentNode, Trigger: scenarios.MajorityRestarted, Lasts: 9 * s,
				Members: []int{4, 2, 1},
			},
			scenarios.Plan{
				scenarios.At(10*s, scenarios.Isolate(n(1))),
				scenarios.At(12*s, scenarios.Kill(n(4), n(2))),
				scenarios.At(13*s, scenarios.Restart(scenarios.Victims)),
				scenarios.At(21*s, scenarios.Heal()),
			},
		},
		"a trigger alone": {
			scenarios.Episode{Trigger: scenarios.LeaderKilled, Lasts: 9 * s},
			scenarios.Plan{
				scenarios.At(10*s, scenarios.Kill(scenarios.Leader)),
				scenarios.At(19*s, scenarios.Restart(scenarios.Victims)),
			},
		},
	} {
		require.Equal(t, c.want, c.episode.Plan(10*s), name)
	}
}

// hasSteps reports whether a plan has the faults of some steps in a row, at any times.
func hasSteps(plan, steps scenarios.Plan) bool {
	same := func(a, b scenarios.Step) bool {
		return a.Fault.Kind == b.Fault.Kind && a.Fault.Parameters == b.Fault.Parameters &&
			slices.Equal(a.Fault.On, b.Fault.On) && a.AfterWrite == b.AfterWrite
	}
	for from := 0; from+len(steps) <= len(plan); from++ {
		if slices.EqualFunc(plan[from:from+len(steps)], steps, same) {
			return true
		}
	}
	return false
}

func TestTheCatalogCrossesSetUpsWithTriggers(t *testing.T) {
	setUps := []scenarios.SetUp{
		scenarios.ClockBack, scenarios.ClockForward, scenarios.ClockFrozen, scenarios.ClockDrifting,
		scenarios.LaggingNode, scenarios.FailingDisks, scenarios.EarlierFailover,
	}
	triggers := []scenarios.Trigger{
		scenarios.LeaderCutOff, scenarios.LeaderKilled, scenarios.MajorityRestarted, scenarios.AllRestarted,
		scenarios.PowerFailure,
	}
	catalog := scenarios.Catalog()
	for _, setUp := range setUps {
		for _, trigger := range triggers {
			episode := scenarios.Episode{SetUp: setUp, Trigger: trigger}
			isIn := func(s scenarios.Scenario) bool { return hasSteps(s.Plan, episode.Plan(0)) }
			require.True(t, slices.ContainsFunc(catalog, isIn), "no scenario has %s", episode)
		}
	}
}

func TestOnlyTheCatalogLosesItsEpisodes(t *testing.T) {
	whole, err := scenarios.Find("all-restarted")
	require.NoError(t, err)
	short := whole.WithoutEpisodes()
	require.Equal(t, whole.Plan[:2], short.Plan)
	require.Less(t, short.Lasts, whole.Plan[2].At)
	require.NoError(t, short.Validate())

	slower, err := whole.Edited(map[string]string{"bounds.detect": "55s"})
	require.NoError(t, err)
	require.Len(t, slower.WithoutEpisodes().Plan, 2)
	alone, err := whole.Edited(map[string]string{"cluster.nodes": "2"})
	require.NoError(t, err)
	require.Len(t, alone.Plan, 2, "the episodes name three nodes")

	written := whole
	written.File = "mine.yaml"
	require.Equal(t, whole.Plan, written.WithoutEpisodes().Plan)
}
