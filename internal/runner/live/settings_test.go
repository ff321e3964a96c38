package live

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/scenarios"
)

func TestRunsThatTheirClusterCannotHaveDoNotStart(t *testing.T) {
	t.Parallel()
	for says, cluster := range map[string]scenarios.Cluster{
		"cluster.zones need network namespaces": {
			Nodes: 2, ZoneDelay: time.Millisecond,
			Zones: []scenarios.ClusterZone{{Name: "a", Nodes: []int{1}}, {Name: "b", Nodes: []int{2}}},
		},
		`n1 does not start with these cluster.settings .*"often": must be true or false`: {
			Nodes: 1, Settings: map[string]string{"nacos.naming.expireInstance": "often"},
		},
	} {
		stage, scenario := newStage(Options{Programs: programsForTest(t), Loopback: true}), brief()
		scenario.Cluster = cluster
		_, err := execution.Drive(t.Context(), stage, resolved(t, scenario, 1), run.Folder(t.TempDir()))
		require.NoError(t, stage.Close())
		require.Error(t, err)
		require.Regexp(t, says, err.Error())
	}
}
