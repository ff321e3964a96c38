package sim_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim"
	"muster/sim/disk"
)

func TestChangesFromOutsideAreNotified(t *testing.T) {
	slow.Test(t, "it builds a guest of its own")
	program := load(t, "reality")
	l := newLab(t, sim.Options{Seed: 1})
	m := l.boot("n1", program, "watch-config")
	require.Equal(t, disk.OK, m.Disk().WriteFile("/config/file", []byte("first"), 0))
	l.run(time.Second)
	require.Empty(t, m.LastWords())

	require.Equal(t, disk.OK, m.Disk().WriteFile("/config/file", []byte("second"), 0))
	next, due := l.Next()
	require.True(t, due)
	require.Equal(t, l.Now(), next)
	l.run(0)
	require.Equal(t, []string{`[1:0x2:file:16:0] "second"`}, m.LastWords())

	// Watches and pending changes are part of a snapshot.
	require.NoError(t, m.Pause())
	require.Equal(t, disk.OK, m.Disk().WriteFile("/config/new", []byte("third"), 0))
	l.run(time.Second)
	require.Equal(t, disk.OK, m.Disk().Rename(disk.Root, "config/new", disk.Root, "config/file", 0))
	taken, err := l.Snapshot()
	require.NoError(t, err)
	defer taken.Close()
	var saved bytes.Buffer
	require.NoError(t, taken.Write(&saved))
	restored, err := sim.ReadSnapshot(&saved, program)
	require.NoError(t, err)
	defer restored.Close()
	for _, s := range []*sim.Snapshot{taken, taken, restored} {
		w, err := s.Fork(1)
		require.NoError(t, err)
		defer w.Close()
		require.NoError(t, w.Run(0))
		require.NoError(t, w.Machine("n1").Resume())
		require.Equal(t, `[1:0x100:new:16:0 1:0x2:new:16:0 1:0x40:new:16:1 1:0x80:file:16:1] "third"`,
			last(w.Machine("n1")))
	}
}

func TestAnOpenFileIsReplacedAtomically(t *testing.T) {
	slow.Test(t, "it builds a large guest")
	for _, mode := range []disk.Mode{disk.Ext4, disk.Strict} {
		l := newLab(t, sim.Options{Seed: 1, Disk: mode})
		m := l.boot("n1", load(t, "reality"), "watch-open-file")
		for _, content := range []string{"first", "second", "third"} {
			require.Equal(t, disk.OK, m.Disk().WriteFile("/config/file", []byte(content), 0))
			l.run(time.Second)
		}
		require.Equal(t, []string{`"second" first`, `"third" first`}, m.LastWords())
		inodes := m.Disk().Inodes()
		require.NoError(t, m.CrashWith(disk.LoseTail))
		content, _ := m.Disk().ReadFile("/config/file")
		require.Equal(t, "third", string(content))
		require.Equal(t, inodes-1, m.Disk().Inodes(), "the old file is gone with its descriptor")
	}
}

func TestProgramsMayCreateFilesAmongVirtualOnes(t *testing.T) {
	slow.Test(t, "it builds a large guest")
	l := newLab(t, sim.Options{Seed: 1, Disk: disk.Strict})
	m := l.boot("n1", load(t, "reality"), "own-system-files")
	l.run(time.Second)
	require.Equal(t, []string{
		`own: "mine" true true true 7 0`,
		"attributes: operation not supported no such file or directory", "walk: <nil>",
	}, m.LastWords())
	require.NoError(t, m.CrashWith(disk.LoseTail))
	content, _ := m.Disk().ReadFile("/proc/own")
	require.Equal(t, "mine", string(content), "sync(2) covers names and content")
}
