package disk_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/disk"
	"muster/sim/random"
)

func TestLossesOfACrash(t *testing.T) {
	for want, change := range map[string]func(m machine, log disk.Inode){
		"[]":                                 func(machine, disk.Inode) {},
		"[/log lost its last 3 of 8 bytes]":  func(m machine, log disk.Inode) { m.append(log, "678") },
		"[/log reappeared (5 bytes)]":        func(m machine, _ disk.Inode) { m.unlink("/log") },
		"[/log grew back from 2 to 5 bytes]": func(m machine, _ disk.Inode) { m.write("/log", "12") },
		`["/a\n" vanished (1 byte)]`:         func(m machine, _ disk.Inode) { m.write("/a\n", "1") },
		"[/d/ vanished /d/a vanished (2 bytes)]": func(m machine, _ disk.Inode) {
			m.mkdir("/d")
			m.write("/d/a", "12")
		},
		"[/a lost its whole content (2 bytes)]": func(m machine, _ disk.Inode) {
			m.write("/a", "12")
			m.syncDirectory("/")
		},
		"[/log had 2 bytes reverted or garbled at offsets 1 to 3]": func(m machine, _ disk.Inode) {
			m.write("/log", "1x3x5")
		},
		"[/log reverted to an earlier file (5 bytes instead of 2) /new reappeared (2 bytes)]": func(
			m machine, _ disk.Inode,
		) {
			m.sync(m.write("/new", "ab"))
			m.rename("/new", "/log")
		},
	} {
		m := newMachine(t)
		log := m.write("/log", "12345")
		m.sync(log)
		change(m, log)
		before := m.Clone()
		m.crash()
		require.Equal(t, want, fmt.Sprint(m.Losses(before)))
	}
	require.Equal(t, "/log was torn at offset 7 (3 of 5 unsynced bytes lost)",
		disk.Loss{Path: "/log", Before: 10, Synced: 5, After: 7}.String())
}

func TestLossesAgreeWithWhatAProgramReads(t *testing.T) {
	for seed := range uint64(300) {
		m, stream := newMachine(t), random.New(seed).Stream("crash")
		synced, written := stream.IntN(9000), 1+stream.IntN(9000)
		log := m.write("/log", strings.Repeat("x", synced))
		m.sync(log)
		m.append(log, strings.Repeat("x", written))
		before := m.Clone()
		m.Crash(disk.AnyTail, &stream)
		content, _ := m.ReadFile("/log")
		want := disk.Loss{
			Path: "/log", Before: int64(synced + written), After: int64(len(content)), Synced: int64(synced),
			Altered: int64(len(content) - bytes.Count(content, []byte("x"))),
		}
		if want.Altered > 0 {
			want.First = int64(len(content) - len(bytes.TrimLeft(content, "x")))
			want.Last = int64(len(bytes.TrimRight(content, "x")) - 1)
		} else if want.Before == want.After {
			require.Empty(t, m.Losses(before))
			continue
		}
		require.Equal(t, []disk.Loss{want}, m.Losses(before))
	}
}
