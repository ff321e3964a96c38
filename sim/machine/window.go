package machine

import (
	"math/bits"
	"slices"
)

// Databases map far more than their files hold, to leave room for growth: etcd asks for 10 GiB, and pogreb for 1 GiB
// for each file. A guest has 4 GiB of addresses, so it gets a window: memory for only the beginning of such a mapping.
// It cannot tell while the file fits, because it must not touch pages beyond the file's end.

const (
	// windowSize is the usual size of a window. Windows get smaller as addresses run out.
	windowSize = 512 << 20
	// A mapping of less than largeMapping is never a window.
	largeMapping = 64 << 20
)

// windowFor returns how much memory a new mapping gets.
func (p *Process) windowFor(m mapping) uint64 {
	if m.inode == 0 || m.size < largeMapping {
		return m.size
	}
	content := uint64(max(p.sizeOf(m.inode)-m.offset, 0))
	wanted := m.size
	if m.size > maxMemory && content <= windowSize {
		wanted = windowSize
	}
	left := p.addressesLeft()
	for _, r := range p.regions {
		if !r.used {
			left += r.size
		}
	}
	first := !slices.ContainsFunc(p.mappings, func(other mapping) bool { return other.size >= largeMapping })
	isModest := first || wanted <= left/4
	if p.fits(wanted) && isModest {
		return wanted
	}
	share := uint64(1) << bits.Len64(left/16) // at most an eighth
	for share > pageSize && !p.fits(share) {
		share /= 2
	}
	return min(wanted, max(share, pageSize, wholePages(2*content)))
}

// The missing part of a mapping must not overlap the heap, since package syscall keeps a pointer to its last byte,
// which the collector would follow. WebAssembly ignores all but the lower 32 bits of an address. So the program knows
// a window by its address plus an alias, which gives it a range of its own beyond the memory.
const (
	firstAlias = 1 << 46
	aliasStep  = 8 << 30
)

// newAlias returns an alias that no mapping has.
func (p *Process) newAlias() uint64 {
	alias := uint64(firstAlias)
	for slices.ContainsFunc(p.mappings, func(m mapping) bool { return m.alias == alias }) {
		alias += aliasStep
	}
	return alias
}

// unalias returns the part of the memory that a range of addresses from firstAlias on stands for. It may be empty.
func (p *Process) unalias(begin, end uint64) (part span) {
	alias := begin &^ (aliasStep - 1)
	for _, m := range p.mapped(begin-alias, end-alias) {
		switch {
		case m.alias != alias:
		case part.end == 0:
			part = span{m.at, m.end()}
		default:
			part = span{min(part.begin, m.at), max(part.end, m.end())}
		}
	}
	return part
}

// aliasedBytes is like bytes, for addresses beyond the memory.
func (p *Process) aliasedBytes(at, size uint64) []byte {
	part := p.unalias(at, at+size)
	if at < firstAlias || part.end-part.begin != size {
		panic(fault{at, size})
	}
	return p.memory.data[part.begin:part.end:part.end]
}
