package registries

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/model/testing/slow"
	"muster/reports"
	"muster/scenarios"
)

// The verdict depends on real time, so the test is in a package that make test-slow runs before the busy ones.
func TestARegistryThatRunsOnlyLiveIsCompared(t *testing.T) {
	slow.Test(t, "it runs ZooKeeper for minutes")
	for _, tool := range []string{"java", "mvn"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("SKIPPED: install %s to run this test", tool)
		}
	}
	var output strings.Builder
	c := Comparison{
		Registries: []string{"zookeeper"}, Stages: []string{scenarios.StageLive, scenarios.StageSimulated},
		Scenarios: []string{"leader-killed"}, Seed: 1, Seeds: 1, Jobs: 1,
		Out: t.TempDir(), Stdout: &output, Stderr: t.Output(),
	}
	require.NoError(t, c.Run(t.Context()))
	require.Contains(t, output.String(), "`muster live leader-killed --seed 1 --production --registry zookeeper@")
	folders, err := run.Find(c.Out)
	require.NoError(t, err)
	require.Len(t, folders, 1)
	result, err := reports.ReadResult(folders[0])
	require.NoError(t, err)
	require.Positive(t, result.Run.HistoryRecords, "the clients ran")
}
