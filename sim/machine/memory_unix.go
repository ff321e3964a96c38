//go:build unix

package machine

import (
	"math"

	"golang.org/x/sys/unix"

	"muster/sim/internal/jit"
)

// newLinearMemory reserves address space, so that the memory grows in place and only touched pages cost anything. If
// possible it reserves every reachable address.
func newLinearMemory(limit uint64) *linearMemory {
	m := &linearMemory{limit: limit}
	for _, size := range []uint64{jit.Below + jit.Reach, jit.Below + limit} {
		if size > math.MaxInt {
			continue
		}
		space, err := unix.Mmap(-1, 0, int(size), unix.PROT_NONE, unix.MAP_PRIVATE|unix.MAP_ANON|unix.MAP_NORESERVE)
		if err == nil {
			m.space, m.reserved = space, space[jit.Below:]
			break
		}
	}
	return m
}

// heapStep is the most that a Go program adds to its memory for small objects. It soon touches all of that.
const heapStep = 512 << 10

func (m *linearMemory) commit(size uint64) []byte {
	if m.reserved == nil {
		return growByCopying(m.data, size)
	}
	if size > uint64(len(m.reserved)) {
		return nil
	}
	if old := uint64(len(m.data)); size > old {
		if unix.Mprotect(m.reserved[old:size], unix.PROT_READ|unix.PROT_WRITE) != nil {
			return nil
		}
		m.wipe(old, size)
		if m.eager && size > m.stale && size-old <= heapStep {
			populate(m.reserved[old:size])
		}
	}
	return m.reserved[:size:size]
}

// wipe clears what earlier processes left in a range. It frees a large range, of which a program may touch little.
func (m *linearMemory) wipe(begin, end uint64) {
	if end = min(end, m.stale); end <= begin || end <= m.base.size {
		return
	}
	if left := m.reserved[max(begin, m.base.size):end]; len(left) <= 4*heapStep || discard(left) != nil {
		clear(left)
	}
}

func (m *linearMemory) release() {
	if m.reserved != nil {
		// It fails only for memory that is not mapped.
		_ = unix.Munmap(m.space)
		m.space, m.reserved = nil, nil
	}
}
