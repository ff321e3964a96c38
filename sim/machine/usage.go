package machine

import (
	"encoding/binary"

	"muster/sim/network"
)

// Descriptors returns the sockets that the program has open, and the number of other descriptors that it opened.
func (p *Process) Descriptors() (sockets []network.Socket, files int) {
	for fd, d := range p.table {
		switch {
		case d.kind == stream || d.kind == datagram:
			sockets = append(sockets, d.socket)
		case d.kind != unused && fd > rootDirectory:
			files++
		}
	}
	return sockets, files
}

// The field offsets of the Go runtime's type g. TestUsage in package sim checks them.
const (
	gStackLow  = 0
	gStackHigh = 8
	gSelf      = 72 // sched.g
	gStatus    = 144
	gSize      = 152
)

// gAlignment divides the size classes from 256 to 512 bytes, whose objects have no header. A g is one of those.
const gAlignment = 32

// Values of gStatus. The scheduler's own g is idle, and a dead one waits to be reused.
const gIdle, gDead = 0, 6

// Goroutines counts the goroutines of a blocked program, including the few of Go's runtime.
func (p *Process) Goroutines() (count int) {
	count, _ = p.countGoroutines()
	return count
}

// EndedGoroutines counts the descriptors that the runtime of a blocked program keeps for reuse.
func (p *Process) EndedGoroutines() int {
	_, ended := p.countGoroutines()
	return ended
}

// countGoroutines counts the descriptors of live and of ended goroutines.
//
// A guest has no table of data symbols, so this searches its memory. A goroutine's descriptor points to itself and to a
// stack whose size is a power of two, unless it has ended and its stack was freed. The runtime never frees a
// descriptor, so there are no stale ones.
func (p *Process) countGoroutines() (live, ended int) {
	for _, s := range p.memory.used(span{0, uint64(len(p.memory.data))}) { // the initial image has no goroutines
		liveHere, endedHere := goroutinesIn(p.memory.data, s)
		live, ended = live+liveHere, ended+endedHere
	}
	return live, ended
}

// goroutinesIn counts the descriptors that begin in a span.
func goroutinesIn(memory []byte, s span) (live, ended int) {
	for g := int(s.begin); g < int(s.end) && g+gSize <= len(memory); g += gAlignment {
		if binary.LittleEndian.Uint64(memory[g+gSelf:]) != uint64(g) {
			continue
		}
		low, high := binary.LittleEndian.Uint64(memory[g+gStackLow:]), binary.LittleEndian.Uint64(memory[g+gStackHigh:])
		size, status := high-low, binary.LittleEndian.Uint32(memory[g+gStatus:])
		const smallestStack = 2048
		hasStack := low < high && high <= uint64(len(memory)) && size >= smallestStack && size&(size-1) == 0
		switch {
		case status == gDead && (hasStack || low == 0 && high == 0):
			ended++
		case hasStack && status != gIdle:
			live++
		}
	}
	return live, ended
}
