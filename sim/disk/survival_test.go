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

func TestAFileThatIsRewrittenAfterATruncationCanTear(t *testing.T) {
	stream := random.New(1).Stream("crash")
	for _, written := range []string{"kept;new", "kept;new record", "kept;a new and longer record"} {
		for range 20 {
			m := newMachine(t)
			file := m.synced("state", "kept;old record")
			require.Equal(t, disk.OK, m.Truncate(file, int64(len("kept;")), 1))
			require.Zero(t, m.Tearable())
			m.append(file, strings.TrimPrefix(written, "kept;"))
			require.EqualValues(t, len(written)-len("kept;"), m.Tearable())
			durable := m.Clone()
			m.Crash(disk.BreakTail, &stream)
			content, _ := m.ReadFile("state")
			require.Regexp(t, "^kept;", string(content))
			require.NotContains(t, []string{"kept;old record", written}, string(content))

			id, _ := durable.BeginSync(file, 0, disk.WholeFile)
			require.Equal(t, disk.OK, durable.EndSync(id))
			require.Zero(t, durable.Tearable())
		}
	}
}

func TestSharedMemoryNeverSurvives(t *testing.T) {
	m := newMachine(t)
	m.durable("/dev/shm/state", "x")
	m.Crash(disk.LoseTail, nil)
	require.Equal(t, []string{"dev/"}, tree(t, m.Disk))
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
