package jit

import "muster/sim/internal/wasm"

// bulk generates memory.copy or memory.fill. rax is the destination, rcx the number of bytes, and rdx the source or the
// byte. Both use only those registers and the first four vectors.
type bulk struct {
	*assembler
	copies bool
}

// piece is an offset from the start of the range or, if it is negative, from its end.
type piece int32

func (p piece) of(base register) operand {
	if p < 0 {
		return indexed(base, rcx, int32(p))
	}
	return at(base, int32(p))
}

func (b bulk) generate(outside label) {
	b.check(rax, outside)
	if b.copies {
		b.check(rdx, outside)
	} else {
		b.op(4, toVector, 0, in(rdx))
		b.op(4, shuffleBytes, 0, in(zeroVector))
	}
	// Each class of sizes is covered by pieces from both ends, which may overlap.
	class := func(c condition, limit int32, size int, pieces ...piece) {
		next := b.newLabel()
		b.apply(4, compare, in(rcx), number(limit))
		b.jump(c.inverse(), next)
		b.read(size, 0, pieces...)
		b.write(size, 0, pieces...)
		b.bytes(ret)
		b.mark(next)
	}
	large := b.newLabel()
	b.apply(4, compare, in(rcx), number(16))
	b.jump(above, large)
	class(aboveOrEqual, 8, 8, 0, -8)
	class(aboveOrEqual, 4, 4, 0, -4)
	class(aboveOrEqual, 2, 1, 0, 1, -1)
	class(aboveOrEqual, 1, 1, 0)
	b.bytes(ret)
	b.mark(large)
	class(belowOrEqual, 32, wasm.VectorSize, 0, -16)
	class(belowOrEqual, 64, wasm.VectorSize, 0, 16, -32, -16)

	backward := b.newLabel()
	if b.copies {
		b.apply(8, sub, in(rax), in(rdx))
		b.apply(8, compare, in(rax), in(rcx))
		b.op(8, lea, rax, indexed(rax, rdx, 0))
		b.jump(below, backward)
	}
	b.loop([]piece{0, 16}, []piece{-32, -16})
	if b.copies {
		b.mark(backward)
		b.loop([]piece{-32, -16}, []piece{0, 16})
	}
}

// check traps unless the range at an address is in the memory, and makes the address absolute.
func (b bulk) check(address register, outside label) {
	b.apply(8, add, in(address), in(rcx))
	b.apply(8, compare, in(address), inContext(sizeAt))
	b.jump(above, outside)
	b.apply(8, sub, in(address), in(rcx))
	b.apply(8, add, in(address), in(memoryBase))
}

// loop handles the pieces in each, and takes them off the range, until only the pieces in last are left. It reads the
// pieces in last beforehand, because the ranges may overlap.
func (b bulk) loop(each, last []piece) {
	const step = 2 * wasm.VectorSize
	b.read(wasm.VectorSize, 2, last...)
	again := b.here()
	b.read(wasm.VectorSize, 0, each...)
	b.write(wasm.VectorSize, 0, each...)
	if each[0] >= 0 {
		b.apply(8, add, in(rax), number(step))
		b.apply(8, add, in(rdx), number(step))
	}
	b.apply(8, sub, in(rcx), number(step))
	b.apply(8, compare, in(rcx), number(step))
	b.jump(above, again)
	b.write(wasm.VectorSize, 2, last...)
	b.bytes(ret)
}

// Opcodes that move the byte of a vector that a constant selects.
const (
	insertByte  = 0x660f3a20
	extractByte = 0x660f3a14
)

// read loads pieces of the source into the vectors from first on.
func (b bulk) read(size int, first register, pieces ...piece) {
	for i, p := range pieces {
		if b.copies {
			b.transfer(size, [...]uint32{insertByte, toVector, vectorLoad}, first+register(i), p.of(rdx))
		}
	}
}

// write stores what read has loaded, or the vector with the byte to fill in.
func (b bulk) write(size int, first register, pieces ...piece) {
	for i, p := range pieces {
		from := first + register(i)
		if !b.copies {
			from = 0
		}
		b.transfer(size, [...]uint32{extractByte, fromVector, vectorStore}, from, p.of(rax))
	}
}

// transfer takes the opcodes for a byte, an integer and a whole vector.
func (b bulk) transfer(size int, opcodes [3]uint32, vector register, memory operand) {
	switch size {
	case 1:
		b.op(4, opcodes[0], vector, memory)
		b.bytes(0)
	case wasm.VectorSize:
		b.op(4, opcodes[2], vector, memory)
	default:
		b.op(size, opcodes[1], vector, memory)
	}
}
