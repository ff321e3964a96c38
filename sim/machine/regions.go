package machine

import "math/bits"

// region is memory outside the program's heap that holds one mapping, or what is left of it. It is zero wherever
// nothing is mapped. Regions do not count towards Program.MemoryLimit.
type region struct {
	at, size uint64
	used     bool
}

// regionSize rounds a size up, so that regions can be used again and a mapping that keeps growing wastes little.
func regionSize(size uint64) uint64 {
	step := uint64(1) << bits.Len64(size-1)
	if step > 256<<20 {
		step /= 8
	}
	step = max(step, pageSize)
	return (size + step - 1) / step * step
}

// addressesLeft returns how much the memory can grow by without taking what its limit promises to the heap.
func (p *Process) addressesLeft() uint64 {
	promised := p.memory.limit
	if promised > maxMemory/2+p.inRegions() { // a limit that high leaves it to the program
		promised = uint64(len(p.memory.data))
	}
	return maxMemory - promised
}

func (p *Process) inRegions() (size uint64) {
	for _, r := range p.regions {
		size += r.size
	}
	return size
}

// freeRegion returns the smallest unused region that has at least size bytes, or nil.
func (p *Process) freeRegion(size uint64) (best *region) {
	for i := range p.regions {
		if r := &p.regions[i]; !r.used && r.size >= size && (best == nil || r.size < best.size) {
			best = r
		}
	}
	return best
}

// fits reports whether allocate can find size bytes.
func (p *Process) fits(size uint64) bool {
	return size <= maxMemory && (p.freeRegion(size) != nil || regionSize(size) <= p.addressesLeft())
}

// allocate returns the address of size zero bytes. If it is 0 and there is no error, the call must return: the
// program's runtime grows its memory and makes the call again, which must first pass the request to adoptRegion.
func (p *Process) allocate(r *request, size uint64) (uint64, errno) {
	if r.state < 0 || !p.fits(size) {
		return 0, enomem
	}
	rounded := regionSize(size)
	// A large region is kept for a large mapping, since there are addresses for few.
	if free := p.freeRegion(size); free != nil && (free.size <= 4*rounded || rounded > p.addressesLeft()) {
		free.used = true
		return free.at, ok
	}
	p.memory.limit = min(p.memory.limit+rounded, maxMemory)
	p.callers.reserving = rounded
	r.next, r.amount = nextReserve, int64(rounded)
	return 0, ok
}

// adoptRegion takes over the memory that allocate has asked the program for, if any.
func (p *Process) adoptRegion(r *request) {
	if size := p.callers.reserving; size != 0 && r.state > 0 {
		p.bytes(uint64(r.state), size) // ends a program that lies
		p.regions = append(p.regions, region{at: uint64(r.state) &^ (guestPage - 1), size: size})
	}
	p.callers.reserving = 0
}

// releaseRegions frees the regions in which nothing is mapped any more, and which overlap a range.
func (p *Process) releaseRegions(begin, end uint64) {
	for i := range p.regions {
		r := &p.regions[i]
		if r.at < end && begin < r.at+r.size {
			r.used = len(p.mapped(r.at, r.at+r.size)) > 0
		}
	}
}
