package jit

import (
	"math"

	"muster/sim/internal/wasm"
)

// place returns where a variable is.
func (g *generator) place(v variable) operand {
	if h := g.homes[v]; h.register != noRegister {
		return in(h.register)
	}
	return at(rsp, g.homes[v].slot)
}

// ready returns an operand for a value that needs no instruction. The upper half of a 32-bit value may hold anything.
func (g *generator) ready(e *expression) (operand, bool) {
	switch e.op {
	case opConstant:
		return number(int32(e.value)), fits32(e.value)
	case opVariable:
		return g.place(variable(e.value)), true
	case opContext:
		return inContext(int32(e.value)), true
	case opWrap:
		return g.ready(e.a)
	case opExtend:
		if e.a.op == opVariable {
			o := g.place(variable(e.a.value))
			return o, o.kind == inRegister
		}
	}
	return operand{}, false
}

// held returns the register that holds a value already, in the sense of ready.
func (g *generator) held(e *expression) (register, bool) {
	o, ok := g.ready(e)
	return o.base, ok && o.kind == inRegister
}

// operand returns a value as a register, a constant or in memory. It occupies at most one of the free registers.
func (g *generator) operand(e *expression, free registers) operand {
	if o, ok := g.ready(e); ok {
		return o
	}
	r := free.first()
	if e.op == opLoad && int(e.size) == e.width() {
		return g.memory(e.a, e.value, r, free.without(r))
	}
	g.value(e, r, free.without(r))
	return in(r)
}

// register is like operand, but returns a register.
func (g *generator) register(e *expression, free registers) register {
	r, ok := g.held(e)
	if !ok {
		r = free.first()
		g.value(e, r, free.without(r))
	}
	return r
}

// storable is like operand, but returns a register or a constant.
func (g *generator) storable(e *expression, free registers) operand {
	if e.op == opConstant && fits32(e.value) {
		return number(int32(e.value))
	}
	return in(g.register(e, free))
}

// largestOffset leaves room for a second one in a displacement.
const largestOffset = math.MaxInt32 / 2

// memory returns the operand for an address in the guest's memory. It may use the register r for that.
func (g *generator) memory(address *expression, offset int64, r register, free registers) operand {
	index := r
	small := func(e *expression) bool { return e.op == opConstant && e.value >= 0 && e.value <= largestOffset }
	switch held, ok := g.held(address); {
	case offset > largestOffset:
		g.value(address, r, free)
		for ; offset > largestOffset; offset -= largestOffset {
			g.apply(8, add, in(r), number(largestOffset))
		}
	case small(address):
		index, offset = noRegister, offset+address.value
	case address.op == opVariable && ok:
		index = held
	case address.op == opAdd && address.a.is(stackPointer) && small(address.b): // no stack wraps around
		index, offset = guestSP, offset+address.b.value
	default:
		g.value(address, r, free)
	}
	return indexed(memoryBase, index, int32(offset))
}

// value computes an expression into a register, which is not among the free ones. The left operands go through that
// register, so the right ones must not read it.
func (g *generator) value(e *expression, to register, free registers) {
	size := e.width()
	switch e.op {
	case opConstant:
		if e.value == 0 {
			g.clear(to)
		} else {
			g.constant(to, bitsOfConstant(e))
		}
	case opVariable, opContext:
		if from, _ := g.ready(e); from != in(to) {
			g.move(size, in(to), from)
		}
	case opExtend:
		g.value(e.a, to, free)
	case opWrap:
		g.move(4, in(to), g.through(e.a, to, free))
	case opLoad, opLoadSigned:
		g.widen(size, int(e.size), e.op == opLoadSigned, to, g.memory(e.a, e.value, to, free))
	case opExtendSigned:
		g.widen(size, int(e.size), true, to, g.through(e.a, to, free))
	case opCompare:
		g.op(1, setIf|uint32(g.test(e, free|scratch&(1<<to))), 0, in(to))
		g.op(1, movzx8, to, in(to))
	case opClz, opCtz, opPopcnt:
		g.op(size, [...]uint32{lzcnt, tzcnt, popcnt}[e.op-opClz], to, g.through(e.a, to, free))
	case opMul:
		g.multiply(e, to, free)
	case opShl, opShrS, opShrU, opRotl, opRotr:
		g.shift(e, to, free)
	default:
		g.combine(e, to, free)
	}
}

func bitsOfConstant(e *expression) int64 {
	if e.typ == wasm.I32 {
		return int64(uint32(e.value))
	}
	return e.value
}

// through returns an operand that is not a constant. If that takes instructions, they use the register r.
func (g *generator) through(e *expression, r register, free registers) operand {
	if o, ok := g.ready(e); ok && o.kind != immediate {
		return o
	}
	g.value(e, r, free)
	return in(r)
}

// load is like value, but may leave anything in the upper half of a 32-bit value.
func (g *generator) load(e *expression, to register, free registers) {
	if r, ok := g.held(e); !ok || r != to {
		g.value(e, to, free)
	}
}

// widen extends a value of from bytes to size bytes.
func (g *generator) widen(size, from int, signed bool, to register, o operand) {
	switch {
	case from == size || from == 4 && !signed:
		g.move(from, in(to), o)
	case from == 4:
		g.op(8, movsx32, to, o)
	case from == 2 && signed:
		g.op(size, movsx16, to, o)
	case from == 2:
		g.op(4, movzx16, to, o)
	case !signed:
		g.op(1, movzx8, to, o)
	case size == 4:
		g.op(1, movsx8, to, o)
	default:
		g.op(8, movsx8, to, o)
	}
}

// arithmetics holds the instruction for each operator that combine handles.
var arithmetics = [...]arithmetic{opAdd: add, opSub: sub, opAnd: and, opOr: or, opXor: xor}

func (g *generator) combine(e *expression, to register, free registers) {
	size := e.width()
	switch {
	case e.op == opAnd && e.b.equals(math.MaxUint8):
		g.widen(size, 1, false, to, g.through(e.a, to, free))
		return
	case e.op == opAnd && e.b.equals(math.MaxUint16):
		g.widen(size, 2, false, to, g.through(e.a, to, free))
		return
	case e.op == opAdd:
		if sum, ok := g.sum(e); ok && (sum.base != to || sum.shift > 0) {
			g.op(size, lea, to, sum)
			return
		}
	}
	g.load(e.a, to, free)
	g.apply(size, arithmetics[e.op], in(to), g.operand(e.b, free))
}

// sum returns an addition as an address, if its parts are in registers.
func (g *generator) sum(e *expression) (operand, bool) {
	if e.b.op == opConstant && fits32(e.b.value) {
		base, ok := g.held(e.a)
		sum := at(base, 0)
		if e.a.op == opAdd && e.a.b.op != opConstant {
			sum, ok = g.sum(e.a)
		}
		sum.value = int32(e.b.value)
		return sum, ok
	}
	base, ok := g.held(e.a)
	sum, index := at(base, 0), e.b
	if index.op == opShl && index.b.op == opConstant && index.b.value >= 1 && index.b.value <= 3 {
		sum.shift, index = uint8(index.b.value), index.a
	}
	var held bool
	sum.index, held = g.held(index)
	return sum, ok && held
}

func (g *generator) multiply(e *expression, to register, free registers) {
	if e.b.op == opConstant && fits32(e.b.value) {
		g.op(e.width(), imulConstant, to, g.through(e.a, to, free))
		g.int32(int32(e.b.value))
		return
	}
	g.load(e.a, to, free)
	factor := g.operand(e.b, free)
	g.op(e.width(), imul, to, factor)
}

// shiftExtensions holds the extension of shiftBy for each operator from opShl on.
var shiftExtensions = [...]register{4, 7, 5, 0, 1}

func (g *generator) shift(e *expression, to register, free registers) {
	size := e.width()
	if e.b.op != opConstant {
		from := g.through(e.a, to, free)
		g.shiftByRegister(size, 1+byte(e.op-opShl), to, from, g.register(e.b, free))
		return
	}
	count := byte(e.b.value) & byte(8*size-1)
	if count == 0 {
		g.value(e.a, to, free)
		return
	}
	g.load(e.a, to, free)
	g.op(size, shiftBy, shiftExtensions[e.op-opShl], in(to))
	g.bytes(count)
}

// test sets the flags for a comparison, and returns the condition under which it is true.
func (g *generator) test(e *expression, free registers) condition {
	a, b, c := e.a, e.b, condition(e.value)
	size := a.width()
	if a.op == opAnd && b.equals(0) && (c == equal || c == notEqual) && a.b.op == opConstant && fits32(a.b.value) {
		g.op(size, unary, extTest, in(g.register(a.a, free)))
		g.int32(int32(a.b.value))
		return c
	}
	var left operand
	if _, held := g.held(b); a.op != opConstant && (held || b.op == opConstant) {
		left = g.operand(a, free)
	} else {
		left = in(g.register(a, free))
	}
	if left.kind == inRegister && b.equals(0) {
		g.op(size, testBits, left.base, left)
	} else {
		g.apply(size, compare, left, g.operand(b, left.rest(free)))
	}
	return c
}

// overwritesEarly reports whether computing an expression in a variable's own register would lose a value that is
// still needed.
func overwritesEarly(e *expression, v variable) bool {
	for ; e.a != nil && e.op != opCompare; e = e.a {
		if e.b != nil && e.b.reads&v.set() != 0 && !e.a.is(v) {
			return true
		}
	}
	return false
}

// root computes an operation that needs particular registers, and returns the register of its result.
func (g *generator) root(e *expression) register {
	size := e.width()
	if e.op == opSelect {
		c := g.test(e.c, scratch)
		g.keepingFlags(e.b, rax)
		chosen, ok := g.held(e.a)
		if !ok {
			chosen = rcx
			g.keepingFlags(e.a, rcx)
		}
		g.op(size, moveIf|uint32(c), rax, in(chosen))
		return rax
	}
	if e.b != nil {
		g.value(e.b, rcx, scratch.without(rcx))
	}
	g.value(e.a, rax, 1<<rdx)
	switch e.op {
	case opRotl, opRotr:
		g.op(size, shiftByCL, shiftExtensions[e.op-opShl], in(rax))
	case opFloat:
		g.float(int(e.value))
	case opGrow:
		g.move(4, in(rdx), in(rax))
		g.exit(growExit, 0)
	default:
		return g.divide(e)
	}
	return rax
}

// isRoot reports whether an expression is computed by root.
func isRoot(e *expression) bool {
	return e.op >= opSelect || e.op >= opDivS && e.op <= opRemU || e.op >= opRotl && e.b.op != opConstant
}

// keepingFlags loads a constant or a variable.
func (g *generator) keepingFlags(e *expression, to register) {
	if e.op == opConstant {
		g.constant(to, bitsOfConstant(e))
	} else {
		g.value(e, to, 0)
	}
}

// divide divides rax by rcx.
func (g *generator) divide(e *expression) (result register) {
	size, done := e.width(), g.newLabel()
	if e.op >= opRemS {
		result = rdx
	}
	if e.b.op != opConstant || e.b.value == 0 {
		g.op(size, testBits, rcx, in(rcx))
		g.trapIf(equal, divideByZero)
	}
	g.clear(rdx)
	if e.op == opDivU || e.op == opRemU {
		g.op(size, unary, extDiv, in(rcx))
		return result
	}
	if e.b.op != opConstant || e.b.value == -1 { // the processor would fault on the smallest number
		ordinary := g.newLabel()
		g.apply(size, compare, in(rcx), number(-1))
		g.jump(notEqual, ordinary)
		if e.op == opDivS {
			g.op(size, unary, extNeg, in(rax))
			g.trapIf(overflow, integerOverflow)
		}
		g.jump(always, done)
		g.mark(ordinary)
	}
	if size == 8 {
		g.bytes(0x48)
	}
	g.bytes(signToDX)
	g.op(size, unary, extIdiv, in(rcx))
	g.mark(done)
	return result
}
