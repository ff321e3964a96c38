package restructure

import (
	"slices"

	"muster/sim/internal/wasm"
)

const (
	maxSpeltOut   = 512 // bytes that are copied or cleared without a loop
	firstOfLocals = 1   // what comes before them is the parameter, PC_B
)

// simplify applies peephole optimizations to a function that takes PC_B. It also unrolls small memory.copy and
// memory.fill, which engines compile to calls. The order of bytes does not matter, because Go's fixed-size copies never
// partly overlap (cmd/compile/internal/ssagen, moveWhichMayOverlap).
func (r *rewriter) simplify() {
	s := simplifier{code: r.code, out: r.buffer[:0]}
	copied := s.start
	for at := 0; at < len(s.instructions); {
		in := &s.instructions[at]
		if !beginsRule[in.Opcode] {
			at++
			continue
		}
		s.out, copied = append(s.out, s.body[copied:in.Start]...), in.Start
		n := s.step(at)
		if n > 0 {
			copied = s.instructions[at+n-1].End
		}
		at += max(n, 1)
	}
	r.buffer = s.out
	r.set(slices.Concat(s.declarations(), s.out, s.body[copied:]))
}

// beginsRule marks the opcodes at which step may find something to rewrite.
var beginsRule = func() (begins [256]bool) {
	for opcode := range begins {
		begins[opcode] = opposite(byte(opcode)) != 0
	}
	begins[wasm.I32Const], begins[wasm.I64ExtendI32U], begins[wasm.I64Eqz] = true, true, true
	return begins
}()

type simplifier struct {
	code
	out     []byte
	scratch bool // it uses locals of its own: two addresses and a vector
}

// declarations returns the body's declarations of locals, followed by the locals that simplify needs.
func (s *simplifier) declarations() []byte {
	if !s.scratch {
		return s.body[:s.start:s.start]
	}
	r := wasm.Reader{Data: s.body}
	groups := r.U32()
	out := wasm.AppendU32(nil, groups+2)
	out = append(out, s.body[r.At:s.start]...)
	return append(out, 2, wasm.I32, 1, wasm.V128)
}

// local is the number of one of simplify's own locals.
func (s *simplifier) local(i uint32) uint32 {
	s.scratch = true
	r := wasm.Reader{Data: s.body}
	count := uint32(firstOfLocals)
	for groups := r.U32(); groups > 0; groups-- {
		count += r.U32()
		r.Byte()
	}
	return count + i
}

// step rewrites the instructions from at on and returns how many it consumed, or 0 if no rule matches.
func (s *simplifier) step(at int) int {
	switch {
	case s.has(at, wasm.I32Const, 0) && s.size(at+1) && s.isBulk(at+2, wasm.BulkFill):
		s.fill(s.instructions[at+1].Operand)
		return 3
	case s.size(at) && s.isBulk(at+1, wasm.BulkCopy):
		s.copy(s.instructions[at].Operand)
		return 2
	case s.is(at, wasm.I64ExtendI32U) && s.is(at+1, wasm.I64Const) && s.is(at+2, wasm.I64Add) &&
		s.is(at+3, wasm.I32WrapI64):
		s.out = wasm.AppendSigned(append(s.out, wasm.I32Const), int64(int32(s.instructions[at+1].Operand)))
		s.out = append(s.out, wasm.I32Add)
		return 4
	case s.is(at, wasm.I64ExtendI32U) && s.is(at+1, wasm.I32WrapI64):
		return 2
	case s.is(at, wasm.I64Eqz) && s.is(at+1, wasm.I32Eqz):
		s.out = append(s.out, wasm.I64Const, 0, wasm.I64Ne)
		return 2
	case at < len(s.instructions) && opposite(s.instructions[at].Opcode) != 0 && s.is(at+1, wasm.I32Eqz):
		s.out = append(s.out, opposite(s.instructions[at].Opcode))
		return 2
	}
	return 0
}

// opposite returns the negation of an integer comparison, or 0 for another opcode.
func opposite(opcode byte) byte {
	first := byte(wasm.I32Eq)
	switch {
	case opcode >= wasm.I32Eq && opcode <= wasm.I32GeU:
	case opcode >= wasm.I64Eq && opcode <= wasm.I64GeU:
		first = wasm.I64Eq
	default:
		return 0
	}
	// eq ne lt_s lt_u gt_s gt_u le_s le_u ge_s ge_u
	return first + [...]byte{1, 0, 8, 9, 6, 7, 4, 5, 2, 3}[opcode-first]
}

// size reports whether the instruction is a constant small enough to unroll.
func (s *simplifier) size(at int) bool {
	return s.is(at, wasm.I32Const) && s.instructions[at].Operand > 0 && s.instructions[at].Operand <= maxSpeltOut
}

func (s *simplifier) isBulk(at int, kind byte) bool {
	return s.is(at, wasm.Bulk) && s.instructions[at].Sub == kind
}

// pieces calls each for every load or store needed to cover size bytes. The last two may overlap.
func pieces(size int64, each func(offset, width int64)) {
	offset := int64(0)
	for width := int64(wasm.VectorSize); offset < size; {
		switch {
		case offset+width <= size:
			each(offset, width)
			offset += width
		case size > wasm.VectorSize:
			each(size-wasm.VectorSize, wasm.VectorSize)
			return
		default:
			width /= 2
		}
	}
}

// fill clears size bytes at the address on the stack.
func (s *simplifier) fill(size int64) {
	to, nothing := s.local(0), s.local(2)
	s.with(wasm.LocalSet, to)
	if size >= wasm.VectorSize {
		s.out = append(s.out, wasm.Vector, wasm.VectorConst)
		s.out = append(s.out, make([]byte, wasm.VectorSize)...)
		s.with(wasm.LocalSet, nothing)
	}
	pieces(size, func(offset, width int64) {
		s.with(wasm.LocalGet, to)
		switch width {
		case wasm.VectorSize:
			s.with(wasm.LocalGet, nothing)
		case 8:
			s.out = append(s.out, wasm.I64Const, 0)
		default:
			s.out = append(s.out, wasm.I32Const, 0)
		}
		s.access(stores, width, offset)
	})
}

// copy copies size bytes between the two addresses on the stack.
func (s *simplifier) copy(size int64) {
	to, from := s.local(0), s.local(1)
	s.with(wasm.LocalSet, from)
	s.with(wasm.LocalSet, to)
	pieces(size, func(offset, width int64) {
		s.with(wasm.LocalGet, to)
		s.with(wasm.LocalGet, from)
		s.access(loads, width, offset)
		s.access(stores, width, offset)
	})
}

func (s *simplifier) with(opcode byte, local uint32) {
	s.out = wasm.AppendU32(append(s.out, opcode), local)
}

// loads and stores by how many bytes they move.
var (
	loads = map[int64][]byte{
		wasm.VectorSize: {wasm.Vector, wasm.VectorLoad},
		8:               {wasm.I64Load}, 4: {wasm.I32Load}, 2: {wasm.I32Load16U}, 1: {wasm.I32Load8U},
	}
	stores = map[int64][]byte{
		wasm.VectorSize: {wasm.Vector, wasm.VectorStore},
		8:               {wasm.I64Store}, 4: {wasm.I32Store}, 2: {wasm.I32Store16}, 1: {wasm.I32Store8},
	}
)

func (s *simplifier) access(opcodes map[int64][]byte, width, offset int64) {
	const alignment = 0 // none is promised
	s.out = append(append(s.out, opcodes[width]...), alignment)
	s.out = wasm.AppendU32(s.out, int(offset))
}
