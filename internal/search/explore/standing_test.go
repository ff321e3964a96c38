package explore

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/scenarios"
)

func TestADeathFollowsOnlyACompletedChangeOfMembers(t *testing.T) {
	death := scenarios.Plan{scenarios.At(time.Minute, scenarios.Kill(scenarios.Any))}
	for name, test := range map[string]struct {
		single bool
		at     time.Duration
		stays  scenarios.Plan
	}{
		"long before":     {true, 10 * time.Second, death},
		"just before":     {true, 50 * time.Second, nil},
		"among any other": {false, 10 * time.Second, nil},
	} {
		c := Case{Single: test.single, Until: time.Minute, Standing: new(scenarios.Isolate(scenarios.Node(1)))}
		plan := c.withStanding(scenarios.Plan{scenarios.At(test.at, scenarios.RemoveNode(scenarios.Node(1)))})
		require.ElementsMatch(t, test.stays, plan[1:], name)
	}
}

func TestSomeStandingFaultsOutlastAllTimersOrLeaveOneNode(t *testing.T) {
	s, long, alone := dry(Options{Unguided: true}), 0, 0
	for number := range 1000 {
		if c := s.planned(number).trunk; len(c.Scenario.Plan.InForce()) > 0 {
			if c.variety().QuietFor == 0 && c.Scenario.Lasts-c.Until > scenarios.LongQuiet {
				long++
			}
			if len(c.Standing.On) == c.Scenario.Cluster.Nodes-1 {
				alone++
			}
		}
	}
	require.Positive(t, long)
	require.Positive(t, alone)
}
