package machine

import (
	"fmt"

	"muster/sim/internal/jit"
	"muster/sim/internal/wasm"
)

// pageSize is the size of a WebAssembly page.
const pageSize = wasm.PageSize

// linearMemory is the memory of a process. It implements wazero's experimental.LinearMemory.
type linearMemory struct {
	// data is what the program sees now. System calls read and write it.
	data     []byte
	reserved []byte // the address space reserved for data, or nil
	space    []byte // the same, with the room that package jit needs before it
	limit    uint64 // in bytes
	// base is the image that data begins with, or nil.
	base *initialImage
	// frozen holds the pages of the last image that was taken of the memory or filled it.
	frozen []page
	// stale is the size that earlier processes reached; see memoryPool. Their data is cleared as the memory grows.
	stale uint64
}

// Reallocate grows the memory to size bytes; it returns nil if that is more than the program may have.
func (m *linearMemory) Reallocate(size uint64) []byte {
	if size > m.limit {
		return nil
	}
	grown := m.commit(size)
	if grown != nil {
		m.data = grown
	}
	return grown
}

// Free gives the memory back. The process must never run again.
func (m *linearMemory) Free() {
	m.release()
	*m = linearMemory{}
}

// isolated reports whether the memory reserves every address that the program can reach.
func (m *linearMemory) isolated() bool { return uint64(len(m.reserved)) >= jit.Reach }

// checkStart fails if the limit is below the size with which a program starts.
func (m *linearMemory) checkStart(size uint64) error {
	if m.limit < size {
		return fmt.Errorf("its memory limit of %d KiB is below the %d KiB that the program needs to start",
			m.limit>>10, size>>10)
	}
	return nil
}

// growByCopying grows a memory that has no address space of its own.
func growByCopying(data []byte, size uint64) []byte {
	if size <= uint64(cap(data)) {
		return data[:size]
	}
	grown := make([]byte, size, size+size/4)
	copy(grown, data)
	return grown
}

// minExtraGarbage is how many bytes a program with a small heap may allocate beyond Go's usual goal.
const minExtraGarbage = 8 << 20

// heapGoal returns the size at which a program collects its heap. It raises Go's usual goal by the live heap or by
// minExtraGarbage, whichever is more. That addition begins at 1 MiB and doubles with each collection, so that the quiet
// machines of a large cluster stay small. It ends at a quarter of the memory limit, so that no program runs out by it.
func heapGoal(usual, live, collections, limit uint64) uint64 {
	extra := min(max(live, minExtraGarbage), 1<<20<<min(collections, 12))
	return max(usual, min(usual+extra, limit/4))
}
