package disk_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/disk"
	"muster/sim/random"
)

func TestWhatSurvivesCanBeChosen(t *testing.T) {
	for seed := range uint64(20) {
		after := func(survives disk.Survival) []string {
			m := machine{disk.New(disk.Options{Mode: disk.Strict}), t}
			m.sync(m.write("term", "old"))
			m.syncDirectory("/")
			m.write("new", "unsynced")
			m.rename("new", "term")
			m.SetFaults(disk.Faults{Survives: survives})
			stream := random.New(seed).Stream("tears")
			m.Crash(disk.AnyTail, &stream)
			return tree(t, m.Disk)
		}
		require.Equal(t, []string{"term=old"}, after(disk.SurviveNothing))
		require.Equal(t, []string{"term="}, after(disk.SurviveNames))
		require.Equal(t, []string{"term=unsynced"}, after(disk.SurviveEverything))
		torn := after(disk.SurviveTorn)
		require.Len(t, torn, 1)
		require.NotContains(t, []string{"term=old", "term=", "term=unsynced"}, torn[0])
	}
}
