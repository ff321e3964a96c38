package simulated_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/disk"
)

func TestScenarioChoosesTheDisk(t *testing.T) {
	all := []scenarios.Role{scenarios.Node(1), scenarios.Node(2), scenarios.Node(3)}
	scenario := short(scenarios.At(4*time.Second, scenarios.Crash(all...)),
		scenarios.At(5*time.Second, scenarios.Restart(all...)))
	scenario.Load.Stop, scenario.Lasts = 4*time.Second, 16*time.Second
	scenario.Bounds.Converge = 8 * time.Second
	hashes := map[scenarios.Disk]any{}
	for _, disk := range []scenarios.Disk{"", scenarios.Ext4Disk, scenarios.StrictDisk} {
		scenario.Cluster.Disk = disk
		folder, err := drive(t.Context(), t, scenario)
		require.NoError(t, err)
		verdicts, _, err := checker.JudgeFolder(t.Context(), folder)
		require.NoError(t, err)
		for _, v := range verdicts {
			require.Equal(t, verdict.Holds, v.Outcome, "%s: %s", disk, v)
		}
		written, err := folder.ReadRun()
		require.NoError(t, err)
		recorded, err := scenarios.Parse(written.Details)
		require.NoError(t, err)
		require.Equal(t, disk, recorded.Cluster.Disk)
		hashes[disk] = written.TraceHash
	}
	require.Equal(t, hashes[""], hashes[scenarios.Ext4Disk])
	require.NotEqual(t, hashes[""], hashes[scenarios.StrictDisk])

	scenario.Cluster.Disk = "zfs"
	require.ErrorContains(t, scenario.Validate(), `disk must be ext4, common or strict, got "zfs"`)
}

// A folder that nobody syncs is durable once the cluster has started. Later ones are not.
func TestNamesAreSyncedOnceTheClusterHasStarted(t *testing.T) {
	for _, test := range []struct {
		name          string
		plan          scenarios.Plan
		until         time.Duration
		unsynced, has bool
	}{
		{name: "still starting", until: 4 * time.Second},
		{name: "started", until: 6 * time.Second, has: true},
		{name: "unsynced start", until: 6 * time.Second, unsynced: true},
		{name: "at the first fault", until: 4 * time.Second, has: true,
			plan: scenarios.Plan{scenarios.At(3*time.Second, scenarios.Kill(scenarios.Node(1)))}},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := short(test.plan...)
			s.Cluster = scenarios.Cluster{Nodes: 1, Disk: scenarios.StrictDisk, UnsyncedStart: test.unsynced}
			stage := simulated.New(guests(t), simulated.Options{})
			defer stage.Close()
			execution, err := execution.Begin(t.Context(), stage, resolved(t, s, 1), run.Folder(t.TempDir()))
			require.NoError(t, err)
			defer execution.Abandon()
			d := stage.World().Machine("n1").Disk()
			survives := func(path string) bool {
				crashed := d.Clone()
				crashed.Crash(disk.LoseTail, nil)
				_, errno := crashed.StatPath(disk.Root, path, true)
				return errno == disk.OK
			}
			require.Equal(t, disk.OK, d.Mkdir(disk.Root, "/data", 0))
			require.True(t, survives("/data"))
			require.Equal(t, disk.OK, d.Mkdir(disk.Root, "/tmp/early", 0))
			require.NoError(t, execution.To(t.Context(), test.until))
			require.Equal(t, disk.OK, d.Mkdir(disk.Root, "/tmp/late", 0))
			require.NoError(t, execution.To(t.Context(), test.until+time.Second/2))
			require.Equal(t, test.has, survives("/tmp/early"))
			require.False(t, survives("/tmp/late"))
		})
	}
}
