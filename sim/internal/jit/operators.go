package jit

import (
	"errors"
	"math"

	"muster/sim/internal/wasm"
)

// access describes a load or a store.
type access struct {
	typ            byte
	size           uint8
	signed, stores bool
}

// accesses is in the order of the opcodes, from wasm.I32Load on.
var accesses = [...]access{
	{wasm.I32, 4, false, false}, {wasm.I64, 8, false, false}, {wasm.I32, 4, false, false}, {wasm.I64, 8, false, false},
	{wasm.I32, 1, true, false}, {wasm.I32, 1, false, false}, {wasm.I32, 2, true, false}, {wasm.I32, 2, false, false},
	{wasm.I64, 1, true, false}, {wasm.I64, 1, false, false}, {wasm.I64, 2, true, false}, {wasm.I64, 2, false, false},
	{wasm.I64, 4, true, false}, {wasm.I64, 4, false, false},
	{wasm.I32, 4, false, true}, {wasm.I64, 8, false, true}, {wasm.I32, 4, false, true}, {wasm.I64, 8, false, true},
	{wasm.I32, 1, false, true}, {wasm.I32, 2, false, true},
	{wasm.I64, 1, false, true}, {wasm.I64, 2, false, true}, {wasm.I64, 4, false, true},
}

func (p *parser) access(a access, offset int64) {
	if a.stores {
		value := p.pop(a.typ, maxNeed)
		p.effect(statement{kind: store, size: a.size, value: offset, a: p.pop(wasm.I32, maxNeed-1), b: value})
		return
	}
	op := opLoad
	if a.signed {
		op = opLoadSigned
	}
	p.push(p.sized(op, a.typ, a.size, offset, p.pop(wasm.I32, maxNeed)))
}

// comparisons is in the order of the opcodes, from wasm.I32Eq or wasm.I64Eq on.
var comparisons = [...]condition{
	equal, notEqual, less, below, greater, above, lessOrEqual, belowOrEqual, greaterOrEqual, aboveOrEqual,
}

// numeric handles the instructions that only compute.
func (p *parser) numeric(op byte) {
	switch {
	case op == wasm.I32WrapI64:
		p.push(p.wrap(p.pop(wasm.I64, maxNeed)))
	case op == wasm.I64ExtendI32U:
		p.push(p.extend(p.pop(wasm.I32, maxNeed)))
	case op <= wasm.I32GeU:
		p.comparison(wasm.I32, op-wasm.I32Eqz)
	case op <= wasm.I64GeU:
		p.comparison(wasm.I64, op-wasm.I64Eqz)
	case op >= wasm.I32Clz && op < wasm.I64Clz:
		p.arithmetic(wasm.I32, opClz+operator(op-wasm.I32Clz))
	case op >= wasm.I64Clz && op < wasm.F32Abs:
		p.arithmetic(wasm.I64, opClz+operator(op-wasm.I64Clz))
	case op == wasm.I64ExtendI32S:
		p.push(p.sized(opExtendSigned, wasm.I64, 4, 0, p.pop(wasm.I32, maxNeed)))
	case op >= wasm.I32Extend8S:
		i := op - wasm.I32Extend8S
		typ := [...]byte{wasm.I32, wasm.I32, wasm.I64, wasm.I64, wasm.I64}[i]
		p.push(p.sized(opExtendSigned, typ, [...]uint8{1, 2, 1, 2, 4}[i], 0, p.pop(typ, maxNeed)))
	case op >= wasm.I32Reinterpret:
		p.push(p.pop(wasm.I32-op&1, maxNeed))
	default:
		p.float(int(op))
	}
}

// comparison handles eqz, which has number 0, and the comparisons after it.
func (p *parser) comparison(typ, number byte) {
	if number == 0 {
		p.push(p.compare(equal, p.pop(typ, maxNeed), p.constant(typ, 0)))
		return
	}
	b := p.pop(typ, maxNeed-1)
	p.push(p.compare(comparisons[number-1], p.pop(typ, maxNeed), b))
}

func (p *parser) arithmetic(typ byte, op operator) {
	if op < opAdd {
		p.push(p.node(op, typ, 0, p.pop(typ, maxNeed), nil))
		return
	}
	b := p.pop(typ, maxNeed-1)
	if op >= opDivS && op <= opRemU || op >= opRotl && b.op != opConstant {
		p.root(p.node(op, typ, 0, p.pop(typ, maxNeed-1), b))
		return
	}
	p.push(p.binary(op, p.pop(typ, maxNeed), b))
}

// root handles an operation that needs particular registers. It is computed at once, as the root of a tree.
func (p *parser) root(e *expression) { p.push(p.computed(e)) }

func (p *parser) float(code int) {
	f := floatOperation(code)
	var b *expression
	if f.binary {
		b = p.pop(f.from, maxNeed-1)
	}
	a := p.pop(f.from, maxNeed-1)
	sign := int64(math.MinInt64) >> (64 - 8*widthOf(f.from))
	switch f.kind {
	case absolute:
		p.push(p.binary(opAnd, a, p.constant(f.from, ^sign)))
	case negate:
		p.push(p.binary(opXor, a, p.constant(f.from, sign)))
	case copySign:
		p.push(p.binary(opOr, p.binary(opAnd, a, p.constant(f.from, ^sign)),
			p.binary(opAnd, b, p.constant(f.from, sign))))
	default:
		p.root(p.node(opFloat, f.to, int64(code), a, b))
	}
}

// leaf pops a constant or a variable.
func (p *parser) leaf(typ byte) *expression {
	e := p.pop(typ, maxNeed)
	if !e.leaf() {
		return p.computed(e)
	}
	return e
}

func (p *parser) other(in wasm.Instruction) {
	vector := access{typ: wasm.V128, size: wasm.VectorSize, stores: in.Sub == wasm.VectorStore}
	switch op := in.Opcode; {
	case op == wasm.Drop:
		p.leaf(anyInteger) // a load may trap
	case op == wasm.Select:
		test, b := p.test(), p.leaf(anyInteger)
		e := p.node(opSelect, b.typ, 0, p.leaf(b.typ), b)
		e.c, e.reads = test, e.reads|test.reads
		p.root(e)
	case op == wasm.MemorySize:
		p.push(p.wrap(p.binary(opShrU, p.context(wasm.I64, sizeAt), p.constant(wasm.I64, 16))))
	case op == wasm.MemoryGrow:
		pages := p.pop(wasm.I32, maxNeed-1)
		p.settle(0, true)
		p.root(p.node(opGrow, wasm.I32, 0, pages, nil))
	case op == wasm.Bulk && in.Sub < wasm.BulkTruncations:
		p.float(saturating + int(in.Sub))
	case op == wasm.Bulk:
		s := statement{kind: copyMemory}
		if in.Sub == wasm.BulkFill {
			s.kind = fillMemory
		}
		s.c, s.b, s.a = p.pop(wasm.I32, 0), p.pop(wasm.I32, 1), p.pop(wasm.I32, 2)
		p.effect(s)
	case in.Sub != wasm.VectorConst:
		p.access(vector, in.Operand)
	case [wasm.VectorSize]byte(p.Data[in.End-wasm.VectorSize:]) == [wasm.VectorSize]byte{}:
		p.push(p.node(opZeroVector, wasm.V128, 0, nil, nil))
	default:
		p.Fail(errors.New("a vector constant is not zero"))
	}
}
