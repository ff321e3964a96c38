package jit

import (
	"math"

	"muster/sim/internal/wasm"
)

// variable is the stack pointer, a local or a temporary.
type variable int32

const (
	stackPointer variable = 0
	firstLocal   variable = 1
	noVariable   variable = -1
	// untracked and all later variables share a bit in a set. They are always live, and kept in the frame.
	untracked variable = 63
)

// variables is a set.
type variables uint64

func (v variable) set() variables { return 1 << min(v, untracked) }

// killed returns the variables that are certainly overwritten if v is.
func (v variable) killed() variables {
	if v < 0 || v >= untracked {
		return 0
	}
	return v.set()
}

type operator uint8

const (
	opConstant operator = iota
	opVariable
	opContext // value is an offset in the context
	opLoad    // value is the offset, size the number of bytes
	opLoadSigned
	opWrap
	opExtend
	opExtendSigned // from size bytes
	opCompare      // value is the condition
	opZeroVector

	// These are in the order of WebAssembly's opcodes.
	opClz
	opCtz
	opPopcnt
	opAdd
	opSub
	opMul
	opDivS
	opDivU
	opRemS
	opRemU
	opAnd
	opOr
	opXor
	opShl
	opShrS
	opShrU
	opRotl
	opRotr

	opSelect
	opFloat // value is the opcode, or saturating plus the number after the prefix
	opGrow
)

// expression is a node of an immutable tree. Its type is wasm.I32, I64 or V128: floating-point numbers are just bits.
type expression struct {
	op   operator
	typ  byte
	size uint8
	// need is how many scratch registers it takes to compute, besides the one for the result.
	need uint8
	// volatile is true if it reads the memory or the context.
	volatile bool
	reads    variables
	value    int64 // a constant of 32 bits is sign-extended
	a, b, c  *expression
}

// maxNeed leaves one of the scratch registers for the result.
const maxNeed = 2

// width returns the size of the value in bytes.
func (e *expression) width() int { return widthOf(e.typ) }

func widthOf(typ byte) int {
	if typ == wasm.I32 {
		return 4
	}
	return 8
}

func (e *expression) is(v variable) bool { return e.op == opVariable && e.value == int64(v) }

func (e *expression) equals(value int64) bool { return e.op == opConstant && e.value == value }

func (e *expression) leaf() bool { return e.op == opConstant || e.op == opVariable }

func (op operator) commutes() bool {
	return op == opAdd || op == opMul || op == opAnd || op == opOr || op == opXor
}

func fits32(value int64) bool { return value >= math.MinInt32 && value <= math.MaxInt32 }

// forest allocates the expressions of one function at a time.
type forest struct {
	chunks [][]expression
	used   int // chunks
	free   []expression
}

const chunkSize = 1024

// node returns an expression. Its operands may be nil.
func (f *forest) node(op operator, typ byte, value int64, a, b *expression) *expression {
	if len(f.free) == 0 {
		if f.used == len(f.chunks) {
			f.chunks = append(f.chunks, make([]expression, chunkSize))
		}
		f.free = f.chunks[f.used]
		f.used++
	}
	n := &f.free[0]
	f.free = f.free[1:]
	n.op, n.typ, n.size, n.value, n.a, n.b, n.c = op, typ, 0, value, a, b, nil
	need, reads, volatile := uint8(0), variables(0), op >= opContext && op <= opLoadSigned
	if a != nil {
		need, reads, volatile = a.need, a.reads, volatile || a.volatile
	}
	if b != nil {
		need, reads, volatile = max(need, 1+b.need), reads|b.reads, volatile || b.volatile
	}
	n.need, n.reads, n.volatile = need, reads, volatile
	return n
}

// sized returns a load or a signed extension.
func (f *forest) sized(op operator, typ byte, size uint8, offset int64, a *expression) *expression {
	n := f.node(op, typ, offset, a, nil)
	n.size = size
	return n
}

func (f *forest) constant(typ byte, value int64) *expression {
	if typ == wasm.I32 {
		value = int64(int32(value))
	}
	return f.node(opConstant, typ, value, nil, nil)
}

func (f *forest) variable(typ byte, v variable) *expression {
	n := f.node(opVariable, typ, int64(v), nil, nil)
	n.reads = v.set()
	return n
}

func (f *forest) context(typ byte, offset int32) *expression {
	return f.node(opContext, typ, int64(offset), nil, nil)
}

// binary returns an operation on two integers. A constant comes last, if the order does not matter.
func (f *forest) binary(op operator, a, b *expression) *expression {
	if a.op == opConstant && op.commutes() {
		a, b = b, a
	}
	if b.op == opConstant {
		switch {
		case op == opSub:
			return f.binary(opAdd, a, f.constant(a.typ, -b.value))
		case op == opAdd && b.value == 0:
			return a
		case op == opAdd && a.op == opAdd && a.b.op == opConstant:
			return f.binary(opAdd, a.a, f.constant(a.typ, a.b.value+b.value))
		case op == opAnd && b.value == math.MaxUint32:
			return f.extend(f.wrap(a))
		}
	}
	return f.node(op, a.typ, 0, a, b)
}

// wrap returns the lower half of a value. It computes only that half where it can.
func (f *forest) wrap(e *expression) *expression {
	switch e.op {
	case opConstant:
		return f.constant(wasm.I32, e.value)
	case opExtend:
		return e.a
	case opAdd, opSub, opMul, opAnd, opOr, opXor:
		return f.binary(e.op, f.wrap(e.a), f.wrap(e.b))
	case opShl:
		if e.b.op == opConstant && e.b.value&63 < 32 {
			return f.binary(opShl, f.wrap(e.a), f.wrap(e.b))
		}
	case opLoad, opLoadSigned:
		// Only the whole load traps at the end of the memory, but no stack lies across that.
		if e.size <= 4 || e.a.is(stackPointer) {
			return f.sized(e.op, wasm.I32, min(e.size, 4), e.value, e.a)
		}
	}
	return f.node(opWrap, wasm.I32, 0, e, nil)
}

func (f *forest) extend(e *expression) *expression {
	if e.op == opConstant {
		return f.constant(wasm.I64, int64(uint32(e.value)))
	}
	return f.node(opExtend, wasm.I64, 0, e, nil)
}

func (f *forest) compare(c condition, a, b *expression) *expression {
	if b.equals(0) && (c == equal || c == notEqual) {
		if a.op == opExtend {
			a, b = a.a, f.constant(wasm.I32, 0)
		}
		if a.op == opCompare && c == notEqual {
			return a
		}
		if a.op == opCompare {
			c, a, b = condition(a.value).inverse(), a.a, a.b
		}
	}
	return f.node(opCompare, wasm.I32, int64(c), a, b)
}
