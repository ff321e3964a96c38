package disk_test

import (
	"strings"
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

func TestATornWriteLosesItsLastSector(t *testing.T) {
	for seed := range uint64(20) {
		m := newMachine(t)
		record := strings.Repeat("a", 600)
		m.append(m.synced("log", "old"), record)
		m.SetFaults(disk.Faults{Survives: disk.SurviveTorn})
		stream := random.New(seed).Stream("tears")
		m.Crash(disk.LoseTail, &stream)
		left := tree(t, m.Disk)[0]
		require.Len(t, left, len("log=old"+record))
		require.Equal(t, ("log=old" + record)[:len("log=")+512], left[:len("log=")+512])
		require.NotEqual(t, "log=old"+record, left)
	}
}
