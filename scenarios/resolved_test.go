package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// resolved returns a valid scenario with a seed.
func resolved(t testing.TB, s Scenario, seed uint64) Resolved {
	t.Helper()
	r, err := Resolve(s, seed)
	require.NoError(t, err)
	return r
}

// drawn returns a scenario with the plan of a seed. Unlike Resolve it checks nothing, so it is fast.
func drawn(s Scenario, seed uint64) Scenario { return s.withDrawnPlan(seed) }

func TestResolveRefusesWhatCannotRun(t *testing.T) {
	s := small(At(time.Second, Kill(Node(4))))
	_, err := Resolve(s, 1)
	require.ErrorContains(t, err, "scenario small: step 1")

	s = small()
	s.Cluster.SettingsFile = "application.properties"
	_, err = Resolve(s, 1)
	require.ErrorContains(t, err, "small has cluster.settings_file")
}
