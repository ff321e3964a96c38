package jit

import (
	"math"

	"muster/sim/internal/wasm"
)

// saturating is added to the number of a saturating conversion, to tell it from the opcodes without a prefix.
const saturating = 0x100

type floatKind uint8

const (
	// These are in the order of WebAssembly's opcodes.
	absolute floatKind = iota
	negate
	ceil
	floor
	trunc
	nearest
	squareRoot
	floatAdd
	floatSub
	floatMul
	floatDiv
	minimum
	maximum
	copySign

	floatCompare
	resize
	toInteger
	fromInteger
)

// floatOp describes an operation on floating-point numbers. from and to are the types of their bits.
type floatOp struct {
	kind      floatKind
	from, to  byte
	binary    bool
	unsigned  bool // the integer of a conversion
	saturates bool
	// comparison counts from eq: eq, ne, lt, gt, le, ge.
	comparison int
}

// The first opcodes of groups of conversions. Each group is ordered by the source type, then signed before unsigned.
const (
	truncToI32   = 0xa8
	truncToI64   = 0xae
	convertToF32 = 0xb2
	demote       = 0xb6
	convertToF64 = 0xb7
	promote      = 0xbb
)

func floatOperation(code int) floatOp {
	conversion := func(kind floatKind, to byte, n int) floatOp {
		return floatOp{kind: kind, from: wasm.I32 - byte(n/2), to: to, unsigned: n%2 == 1,
			saturates: code >= saturating}
	}
	switch {
	case code >= saturating:
		return conversion(toInteger, wasm.I32-byte(code-saturating)/4, code%4)
	case code == promote:
		return floatOp{kind: resize, from: wasm.I32, to: wasm.I64}
	case code >= convertToF64:
		return conversion(fromInteger, wasm.I64, code-convertToF64)
	case code == demote:
		return floatOp{kind: resize, from: wasm.I64, to: wasm.I32}
	case code >= convertToF32:
		return conversion(fromInteger, wasm.I32, code-convertToF32)
	case code >= truncToI64:
		return conversion(toInteger, wasm.I64, code-truncToI64)
	case code >= truncToI32:
		return conversion(toInteger, wasm.I32, code-truncToI32)
	case code >= wasm.F32Abs:
		const group = wasm.F64Abs - wasm.F32Abs
		kind, typ := floatKind((code-wasm.F32Abs)%group), wasm.I32-byte((code-wasm.F32Abs)/group)
		return floatOp{kind: kind, from: typ, to: typ, binary: kind >= floatAdd}
	}
	const group = wasm.F64Eq - wasm.F32Eq
	return floatOp{kind: floatCompare, from: wasm.I32 - byte((code-wasm.F32Eq)/group), to: wasm.I32, binary: true,
		comparison: (code - wasm.F32Eq) % group}
}

// scalar returns the opcode of an SSE instruction on one number of a type.
func scalar(typ byte, opcode uint32) uint32 {
	if typ == wasm.I32 {
		return 0xf3000f00 | opcode
	}
	return 0xf2000f00 | opcode
}

// The last bytes of SSE opcodes.
const (
	sseFromInteger = 0x2a
	sseToInteger   = 0x2c
	sseSquareRoot  = 0x51
	sseResize      = 0x5a
	sseCompare     = 0xc2
	roundSingle    = 0x660f3a0a // the next one is for doubles
)

var (
	sseArithmetic = [...]uint32{floatAdd: 0x58, floatSub: 0x5c, floatMul: 0x59, floatDiv: 0x5e}
	roundings     = [...]byte{nearest: 0, floor: 1, ceil: 2, trunc: 3}
	// predicates holds, for each comparison, that of cmpsd and whether the operands are swapped.
	predicates = [...]struct{ predicate, swapped byte }{{0, 0}, {4, 0}, {1, 0}, {1, 1}, {2, 0}, {2, 1}}
)

// float computes an operation on the bits in rax and rcx into rax. It leaves the rare cases to computeFloat.
func (g *generator) float(code int) {
	f := floatOperation(code)
	if f.kind == fromInteger || f.kind == toInteger || f.kind == minimum || f.kind == maximum {
		rare, done := g.newLabel(), g.newLabel()
		g.move(8, in(rdx), in(rax))
		if g.convert(f, rare) {
			g.jump(always, done)
		}
		g.mark(rare)
		g.exit(floatExit, code)
		g.mark(done)
		return
	}
	var a, b register = 0, 1
	g.op(8, toVector, a, in(rax))
	if f.binary {
		g.op(8, toVector, b, in(rcx))
	}
	switch f.kind {
	case ceil, floor, trunc, nearest:
		g.op(4, roundSingle+uint32(widthOf(f.from)/8), a, in(a))
		g.bytes(roundings[f.kind])
	case squareRoot:
		g.op(4, scalar(f.from, sseSquareRoot), a, in(a))
	case resize:
		g.op(4, scalar(f.from, sseResize), a, in(a))
	case floatCompare:
		p := predicates[f.comparison]
		a, b = a^register(p.swapped), b^register(p.swapped)
		g.op(4, scalar(f.from, sseCompare), a, in(b))
		g.bytes(p.predicate)
	default:
		g.op(4, scalar(f.from, sseArithmetic[f.kind]), a, in(b))
	}
	g.op(widthOf(f.to), fromVector, a, in(rax))
	if f.kind == floatCompare {
		g.apply(4, and, in(rax), number(1))
	}
}

// convert converts rax between an integer and a floating-point number if the processor can, and else jumps to rare. It
// reports false if it generates nothing.
func (g *generator) convert(f floatOp, rare label) bool {
	switch {
	case f.kind == fromInteger:
		size := widthOf(f.from)
		if f.unsigned {
			size = 8
			g.op(8, testBits, rax, in(rax))
			g.jump(negative, rare)
		}
		g.op(4, vectorXor, 0, in(0)) // so that it does not wait for the register's last value
		g.op(size, scalar(f.to, sseFromInteger), 0, in(rax))
		g.op(widthOf(f.to), fromVector, 0, in(rax))
	case f.kind == toInteger && f.to == wasm.I64:
		g.op(8, toVector, 0, in(rax))
		g.op(8, scalar(f.from, sseToInteger), rax, in(0)) // the smallest integer if it is out of range
		if f.unsigned {
			g.op(8, testBits, rax, in(rax))
			g.jump(negative, rare)
		} else {
			g.apply(8, compare, in(rax), number(1))
			g.jump(overflow, rare)
		}
	default:
		return false
	}
	return true
}

// computeFloat computes what generator.float leaves to it.
func computeFloat(code int, a, b uint64) (uint64, error) {
	f := floatOperation(code)
	x, y := math.Float64frombits(a), math.Float64frombits(b)
	if f.from == wasm.I32 {
		x, y = float64(math.Float32frombits(uint32(a))), float64(math.Float32frombits(uint32(b)))
	}
	switch {
	case f.kind == toInteger:
		return truncate(f, math.Trunc(x))
	case f.kind == fromInteger && f.to == wasm.I32:
		return uint64(math.Float32bits(float32(a))), nil
	case f.kind == fromInteger:
		return math.Float64bits(float64(a)), nil
	case x != x || y != y:
		x += y
	case f.kind == minimum:
		x = min(x, y)
	default:
		x = max(x, y)
	}
	if f.to == wasm.I32 {
		return uint64(math.Float32bits(float32(x))), nil
	}
	return math.Float64bits(x), nil
}

// truncate converts a whole number, an infinity or NaN to an integer.
func truncate(f floatOp, x float64) (uint64, error) {
	bits := 8 * widthOf(f.to)
	mask := uint64(math.MaxUint64) >> (64 - bits)
	low, beyond, lowest, highest := 0.0, math.Ldexp(1, bits), uint64(0), mask
	if !f.unsigned {
		low, beyond, lowest, highest = -beyond/2, beyond/2, mask/2+1, mask/2
	}
	switch {
	case x >= 0 && x < beyond:
		return uint64(x), nil
	case x >= low && x < 0:
		return uint64(int64(x)) & mask, nil
	case x != x && !f.saturates:
		return 0, invalidConversion
	case !f.saturates:
		return 0, integerOverflow
	case x < low:
		return lowest, nil
	case x >= beyond:
		return highest, nil
	}
	return 0, nil
}
