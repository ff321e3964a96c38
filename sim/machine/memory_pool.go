package machine

import (
	"slices"
	"sync"
)

// memoryPool holds the memories of processes that have ended, for the next processes of the same programs. Clearing a
// page is much cheaper than having the kernel unmap it and fault it in again.
type memoryPool struct {
	mutex sync.Mutex
	spare []*linearMemory // oldest first
	size  uint64          // the sum of their stale sizes
}

// The limits of a memoryPool and of each memory in it, in bytes.
const maxPooled, largestPooled = 512 << 20, 128 << 20

var memories memoryPool

// get returns an empty memory that is to be filled from an image, which may be nil.
func (p *memoryPool) get(limit uint64, from *image) *linearMemory {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for at, m := range slices.Backward(p.spare) {
		if m.base == from {
			p.remove(at).limit = limit
			return m
		}
	}
	m := newLinearMemory(limit)
	if !m.isolated() && len(p.spare) > 0 { // the address space is used up
		m.Free()
		p.remove(0).Free()
		m = newLinearMemory(limit)
	}
	return m
}

// put frees a memory. It keeps the pages of a process that started from its initial image and was never frozen.
func (p *memoryPool) put(m *linearMemory, initial *image) {
	if !m.eager || m.base == nil || m.base != initial || !m.isolated() || len(m.data) > largestPooled ||
		m.reset() != nil {
		m.Free()
		return
	}
	// The process and its engine still refer to m, and may free it again.
	kept := &linearMemory{reserved: m.reserved, space: m.space, base: m.base, stale: max(m.stale, uint64(len(m.data)))}
	*m = linearMemory{}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for p.spare, p.size = append(p.spare, kept), p.size+kept.stale; p.size > maxPooled; {
		p.remove(0).Free()
	}
}

func (p *memoryPool) remove(at int) *linearMemory {
	m := p.spare[at]
	p.spare, p.size = slices.Delete(p.spare, at, at+1), p.size-m.stale
	return m
}

// reset restores the content of the memory's base, and makes all that lies beyond it inaccessible.
func (m *linearMemory) reset() error {
	written, err := writtenPages(m.data[:m.base.size])
	if err != nil {
		return err
	}
	for _, s := range written {
		if err := m.base.copyTo(m, s); err != nil {
			return err
		}
	}
	return forbid(m.data[m.base.size:])
}
