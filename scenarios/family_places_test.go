package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestAPlaceIsTornAtItsLatestWriteThatCanTear(t *testing.T) {
	const call, early, late = "write in main.store@0123abcd", Forming + time.Second, Forming + 2*time.Second
	sites := []Site{
		{Node: 1, Call: call, Times: []time.Duration{early, late}},
		{Node: 2, Call: call, Times: []time.Duration{early}, TearableTimes: []time.Duration{early}},
	}
	torn := 0
	for _, trial := range atEachPlace(diskSurveys()[0].Scenario, sites) {
		step := trial.Scenario.Plan[0]
		node, at := 1, late
		if step.Fault.Survives == run.SurviveTorn {
			node, at = 2, early
			torn++
		}
		require.Equal(t, Side(Node(node)), step.Fault.On, trial.Scenario.Claim)
		require.Equal(t, at-time.Microsecond, step.At, trial.Scenario.Claim)
	}
	require.Equal(t, 1, torn)
}
