package simtest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/scenarios"
	"muster/sim/disk"
)

func TestChooseDisk(t *testing.T) {
	if forcedDisk != nil {
		t.Skip("-muster.disk overrides the choice; run this without that flag")
	}
	for _, test := range []struct {
		name  string
		seed  uint64
		saved string
		want  disk.Mode
	}{
		{"odd seed", 1, "", disk.Ext4},
		{"even seed", 2, "", disk.Strict},
		{"saved without a mode", 2, "go test p -run '^T$/^seed=2$'\n", disk.Ext4},
		{"saved with a mode", 3, "go test p -run '^T$/^seed=3$' -muster.disk=strict\n", disk.Strict},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			a := &attempt{pack: "p", test: "T", seed: test.seed}
			if test.saved != "" {
				require.NoError(t, os.MkdirAll(filepath.Dir(a.file()), 0o777))
				require.NoError(t, os.WriteFile(a.file(), []byte(test.saved), 0o666))
			}
			require.NoError(t, a.chooseDisk())
			require.Equal(t, test.want, a.disk)
			a.keep(t)
			require.NoError(t, a.chooseDisk())
			require.Equal(t, test.want, a.disk, "after saving")
		})
	}
}

func TestCatalogDisk(t *testing.T) {
	defer func(given *disk.Mode) { forcedDisk = given }(forcedDisk)
	strict := disk.Strict
	for want, forced := range map[scenarios.Disk]*disk.Mode{"": nil, scenarios.StrictDisk: &strict} {
		forcedDisk = forced
		a := attempt{seed: 2}
		require.Equal(t, want, a.onDisk(scenarios.Scenario{}).Cluster.Disk)
		require.Equal(t, forced != nil, a.chosen, "the command that repeats the seed names the disk")
	}
}
