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
	used   int
}

const chunkSize = 1024

// node returns a copy of e that accounts for its operands.
func (f *forest) node(e expression) *expression {
	if f.used == len(f.chunks)*chunkSize {
		f.chunks = append(f.chunks, make([]expression, chunkSize))
	}
	n := &f.chunks[f.used/chunkSize][f.used%chunkSize]
	f.used++
	*n = e
	if a := e.a; a != nil {
		n.need, n.reads, n.volatile = a.need, a.reads, n.volatile || a.volatile
	}
	if b := e.b; b != nil {
		n.need, n.reads, n.volatile = max(n.need, 1+b.need), n.reads|b.reads, n.volatile || b.volatile
	}
	if e.c != nil {
		n.reads |= e.c.reads
	}
	return n
}

func (f *forest) constant(typ byte, value int64) *expression {
	if typ == wasm.I32 {
		value = int64(int32(value))
	}
	return f.node(expression{op: opConstant, typ: typ, value: value})
}

func (f *forest) variable(typ byte, v variable) *expression {
	return f.node(expression{op: opVariable, typ: typ, value: int64(v), reads: v.set()})
}

func (f *forest) context(typ byte, offset int32) *expression {
	return f.node(expression{op: opContext, typ: typ, value: int64(offset), volatile: true})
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
	return f.node(expression{op: op, typ: a.typ, a: a, b: b})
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
		if e.size <= 4 {
			narrow := *e
			narrow.typ = wasm.I32
			return f.node(narrow)
		}
	}
	return f.node(expression{op: opWrap, typ: wasm.I32, a: e})
}

func (f *forest) extend(e *expression) *expression {
	if e.op == opConstant {
		return f.constant(wasm.I64, int64(uint32(e.value)))
	}
	return f.node(expression{op: opExtend, typ: wasm.I64, a: e})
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
	return f.node(expression{op: opCompare, typ: wasm.I32, value: int64(c), a: a, b: b})
}
