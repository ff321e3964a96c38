package scenarios_test

import (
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
