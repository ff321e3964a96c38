package machine

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestMemoryCallsSurviveRandomArguments also checks that mappings stay within regions, and never overlap.
func TestMemoryCallsSurviveRandomArguments(t *testing.T) {
	names := []string{"mmap", "mmap", "mmap", "munmap", "mremap", "msync", "madvise", "mprotect", "mincore",
		"ftruncate"}
	mapped := 0
	for seed := range uint64(40) {
		c, choices := newFileCaller(t), rand.New(rand.NewPCG(seed, 0))
		fd, err := c.call("openat", -100, "/file", 0o102, 0o644)
		require.Equal(t, ok, err)
		for range 300 {
			values := []uint64{0, 0, 1, 2, 3, 4, 0x21, 0x22, uint64(fd), guestPage, 3 * guestPage, 70_000, 1 << 63,
				^uint64(0)}
			for _, m := range c.mappings {
				values = append(values, m.at, m.at+guestPage)
				c.memory.data[m.at]++
			}
			var r request
			for i := range r.arguments {
				r.arguments[i] = values[choices.IntN(len(values))]
			}
			name := names[choices.IntN(len(names))]
			if name == "mmap" && choices.IntN(2) == 0 {
				r.arguments[4], r.arguments[5] = uint64(fd), 0
			}
			c.growingCall(t, name, &r)
			for i, m := range c.mappings {
				require.True(t, slices.ContainsFunc(c.regions, func(r region) bool {
					return r.used && r.at <= m.at && m.end() <= r.at+r.size
				}), "seed %d: %+v is in no region", seed, m)
				for _, other := range c.mappings[:i] {
					require.Zero(t, other.part(m.at, m.end()).size, "seed %d: %+v overlaps %+v", seed, m, other)
				}
			}
		}
		mapped += len(c.mappings)
	}
	require.Greater(t, mapped, 100)
}

func TestAFileThatOutgrowsItsWindowEndsTheProgram(t *testing.T) {
	for name, r := range map[string]request{
		"ftruncate": {arguments: [6]uint64{1: 2 * guestPage}},
		"fallocate": {arguments: [6]uint64{3: 2 * guestPage}},
	} {
		c := newFileCaller(t)
		fd, err := c.call("openat", -100, "/file", 0o102, 0o644)
		require.Equal(t, ok, err)
		r.arguments[0] = uint64(fd)
		c.mappings = []mapping{{size: guestPage, inode: c.get(int32(fd)).inode, shared: true, window: true}}
		require.PanicsWithValue(t, outgrownError{guestPage},
			func() { linuxCalls()[c.numbers[name]](c.Process, &r) }, name)
	}
}

// growingCall makes a call as a program's runtime would, but grows the memory only by small amounts.
func (c fileCaller) growingCall(t *testing.T, name string, r *request) {
	defer func() {
		if cause := recover(); cause != nil {
			ended, _ := cause.(error)
			require.True(t, errors.As(ended, new(fault)), "%s %x: %v", name, r.arguments, cause)
		}
	}()
	for r.next = nextSleep; r.next == nextSleep || r.next == nextReserve; {
		if r.next == nextReserve {
			if r.state = -1; r.amount <= 1<<20 {
				r.state = int64(len(c.memory.data))
				c.memory.data = append(c.memory.data, make([]byte, r.amount)...)
			}
		}
		r.next = 0
		linuxCalls()[c.numbers[name]](c.Process, r)
	}
}
