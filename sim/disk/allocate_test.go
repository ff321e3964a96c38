package disk_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/disk"
	"muster/sim/random"
)

const pageBytes = 4096

func TestReservedSpaceSurvivesAFullDisk(t *testing.T) {
	m := newMachine(t)
	m.SetCapacity(10 * pageBytes)
	log, other := m.open("log", disk.Create), m.open("other", disk.Create)
	require.Equal(t, disk.ENOSPC, m.Allocate(log, 0, 10*pageBytes+1, disk.Reserve|disk.Extend, 1))
	require.Zero(t, m.Used())
	require.Equal(t, disk.OK, m.Allocate(log, 0, 10*pageBytes, disk.Reserve, 1))
	_, err := m.WriteAt(other, []byte("x"), 0, 1)
	require.Equal(t, disk.ENOSPC, err)
	m.sync(log)
	stream := random.New(1).Stream("crash")
	m.Crash(disk.LoseTail, &stream)
	require.EqualValues(t, 10*pageBytes, m.Used())
	n, err := m.WriteAt(log, make([]byte, 11*pageBytes), 0, 1)
	require.Equal(t, disk.OK, err)
	require.Equal(t, 10*pageBytes, n)
}

// The disk's count of used bytes is that of its files, and holes read as zeros, after any calls and crashes.
func TestAllocationsAreAccountedFor(t *testing.T) {
	ways := []disk.Allocation{
		disk.Reserve, disk.Reserve | disk.Extend, disk.Zero, disk.Reserve | disk.Zero,
		disk.Reserve | disk.Extend | disk.Zero,
	}
	for seed := range uint64(100) {
		m, stream := newMachine(t), random.New(seed).Stream("calls")
		i := m.open("file", disk.Create)
		m.sync(i)
		var model, synced []byte
		resize := func(size int64) { model = append(model, make([]byte, size)...)[:size] }
		for range 60 {
			offset, length := stream.Int64N(6*pageBytes), 1+stream.Int64N(3*pageBytes)
			switch stream.IntN(8) {
			case 0:
				require.Equal(t, disk.OK, m.Truncate(i, offset, 1))
				resize(offset)
			case 1:
				m.sync(i)
				synced = bytes.Clone(model)
			case 2:
				tail := disk.Tail(stream.IntN(int(disk.AnyTail)))
				m.Crash(tail, &stream)
				model, _ = m.ReadFile("file")
				require.True(t, tail != disk.LoseTail || bytes.Equal(synced, model), "seed %d", seed)
				synced = bytes.Clone(model)
			case 3, 4:
				content := bytes.Repeat([]byte{byte(1 + stream.IntN(255))}, int(length))
				m.WriteAt(i, content, offset, 1)
				resize(max(int64(len(model)), offset+length))
				copy(model[offset:], content)
			default:
				how := ways[stream.IntN(len(ways))]
				require.Equal(t, disk.OK, m.Allocate(i, offset, length, how, 1))
				if how&disk.Extend != 0 {
					resize(max(int64(len(model)), offset+length))
				}
				if size := int64(len(model)); how&disk.Zero != 0 {
					clear(model[min(offset, size):min(offset+length, size)])
				}
			}
			content, _ := m.ReadFile("file")
			require.True(t, bytes.Equal(model, content), "seed %d", seed)
			require.Equal(t, m.Allocated(i), m.Used(), "seed %d", seed)
		}
		m.Kill()
		m.unlink("file")
		require.Zero(t, m.Used())
	}
}

func TestPreallocatedFilesTearBetweenSectors(t *testing.T) {
	const size, synced, unsynced = 64 << 20, 700, 5000
	m := newMachine(t)
	i := m.open("log", disk.Create)
	require.Equal(t, disk.OK, m.Allocate(i, 0, size, disk.Reserve|disk.Extend, 1))
	m.WriteAt(i, bytes.Repeat([]byte("x"), synced), 0, 1)
	m.sync(i)
	require.Zero(t, m.Tearable())
	m.WriteAt(i, bytes.Repeat([]byte("x"), unsynced), synced, 1)
	require.GreaterOrEqual(t, m.Tearable(), int64(unsynced))
	for tail, outcomes := range map[disk.Tail]int{disk.LoseTail: 1, disk.KeepTail: 1, disk.TearTail: 12,
		disk.GarbleTail: 12, disk.BreakTail: 10} {
		lengths := map[int]bool{}
		for seed := range uint64(80) {
			d, stream := m.Clone(), random.New(seed).Stream("crash")
			d.Crash(tail, &stream)
			stat, _ := d.Stat(i)
			require.EqualValues(t, size, stat.Size)
			head := make([]byte, 3*pageBytes)
			d.ReadAt(i, head, 0)
			n := len(bytes.TrimRight(head, "\x00"))
			require.Equal(t, strings.Repeat("x", n), string(head[:n]))
			require.True(t, n == synced && tail != disk.KeepTail || n == synced+unsynced || n > synced && n%512 == 0, n)
			lengths[n] = true
		}
		require.Len(t, lengths, outcomes, tail)
	}
}

func TestPermissionsAfterACrash(t *testing.T) {
	for name, c := range map[string]struct {
		after func(m machine, i disk.Inode)
		left  disk.FileMode
	}{
		"no sync":       {func(machine, disk.Inode) {}, 0o600},
		"synced":        {func(m machine, i disk.Inode) { m.sync(i) }, 0o444},
		"a lying sync":  {func(m machine, i disk.Inode) { m.SetFaults(disk.Faults{SyncLies: 1}); m.sync(i) }, 0o600},
		"a synced name": {func(m machine, _ disk.Inode) { m.rename("a", "b"); m.syncDirectory("/") }, 0o444},
	} {
		m, stream := newMachine(t), random.New(1).Stream("crash")
		i, err := m.Create(disk.Root, "a", disk.TypeRegular|0o600, 1)
		require.Equal(t, disk.OK, err)
		m.syncDirectory("/")
		require.Equal(t, disk.OK, m.Chmod(i, 0o444, 2))
		c.after(m, i)
		m.Crash(disk.LoseTail, &stream)
		require.Equal(t, disk.TypeRegular|c.left, m.Attributes(i).Mode, name)
	}
}
