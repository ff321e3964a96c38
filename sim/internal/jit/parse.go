package jit

import (
	"errors"
	"fmt"

	"muster/sim/internal/wasm"
)

// parser turns a function's body into a graph. It checks types and indices, on which the isolation of the code rests.
//
// Instructions without an effect only build trees on the operand stack. A tree is computed when a statement uses it,
// or before one that could change its value.
type parser struct {
	graph
	forest
	wasm.Reader
	module    *Module
	signature wasm.Signature

	// conventional is true if the body is assumed to look like compiled Go: local 1 is a copy of the stack pointer, and
	// the outermost block is left only to unwind.
	conventional bool
	unwinds      bool // a call assumes that leaving the outermost block means unwinding

	wide variables // the locals of 64 bits

	stack   []*expression
	scopes  []scope
	current blockID
	loops   int

	// temporaries holds two pools of variables, of 32 and of 64 bits. All are free whenever the stack is empty.
	temporaries [2][]variable
	taken       [2]int
}

// maxVariables keeps each frame smaller than the guard below the stack.
const maxVariables = 4000

var errUnconventional = errors.New("the function does not follow the conventions of compiled Go")

// Pieces of compiled Go.
const (
	copyStackPointer = "\x23\x00\x21\x01"                     // global.get 0; local.set 1
	setStackPointer  = "\x24\x00"                             // global.set 0
	pushAddress      = "\x20\x01\x41\x08\x6b\x22\x01\x24\x00" // SP -= 8
	returnUnwinding  = "\x41\x01\x0b"                         // i32.const 1; end
)

func (p *parser) parse(m *Module, f *function) error {
	err := p.parseAs(m, f, f.signature == wasm.GoSignature)
	if errors.Is(err, errUnconventional) {
		err = p.parseAs(m, f, false)
	}
	return err
}

func (p *parser) parseAs(m *Module, f *function, conventional bool) error {
	*p = parser{
		graph: graph{
			statements: p.statements[:0], blocks: p.blocks[:0], targets: p.targets[:0], order: p.order[:0],
			types: append(p.types[:0], wasm.I32),
		},
		forest: forest{chunks: p.chunks}, Reader: wasm.Reader{Data: f.body},
		module: m, signature: f.signature, stack: p.stack[:0], scopes: p.scopes[:0],
	}
	p.declare()
	p.conventional = conventional && p.locals > firstLocal+1 && p.types[firstLocal+1] == wasm.I32 &&
		p.Skip(copyStackPointer)

	start := p.newBlock()
	p.scopes = append(p.scopes, scope{kind: wasm.Return, result: resultOf(f.signature)})
	p.addEntries(start)
	p.begin(start)
	for len(p.scopes) > 0 && p.Err == nil {
		if len(p.stack) == 0 {
			p.taken = [2]int{}
		}
		p.next()
	}
	if p.More() {
		p.Fail(errors.New("there is code after the end"))
	}
	if p.Err == nil {
		p.skipDispatch(start)
	}
	return p.Err
}

// declare makes a variable of each parameter and local.
func (p *parser) declare() {
	for _, typ := range []byte(p.signature.Parameters) {
		p.newVariable(typ)
	}
	p.Vector(func() {
		count, typ := p.U32(), p.Byte()
		for ; count > 0 && p.Err == nil; count-- {
			p.newVariable(typ)
		}
	})
	p.locals = variable(len(p.types))
	for v, typ := range p.types {
		if typ == wasm.I64 {
			p.wide |= variable(v).killed()
		}
	}
}

func (p *parser) newVariable(typ byte) variable {
	if typ < wasm.V128 || typ > wasm.I32 {
		p.Fail(fmt.Errorf("unsupported type 0x%02x", typ))
	}
	if len(p.types) >= maxVariables {
		p.Fail(fmt.Errorf("the function needs more than %d variables", maxVariables))
	}
	p.types = append(p.types, bitsOf(typ))
	return variable(len(p.types) - 1)
}

// bitsOf returns the type that holds the bits of a type.
func bitsOf(typ byte) byte {
	if typ == wasm.F32 || typ == wasm.F64 {
		return typ + wasm.I32 - wasm.F32
	}
	return typ
}

func resultOf(s wasm.Signature) byte {
	if s.Results == "" {
		return wasm.NoType
	}
	return bitsOf(s.Results[0])
}

// next handles an instruction. It decodes the most frequent ones itself, which is faster.
func (p *parser) next() {
	switch op := p.Byte(); {
	case op == wasm.LocalGet && p.conventional && p.Skip(pushAddress[1:]):
		p.assign(stackPointer, p.binary(opAdd, p.variable(wasm.I32, stackPointer), p.constant(wasm.I32, -8)))
	case op >= wasm.LocalGet && op <= wasm.LocalTee:
		p.local(op, int64(p.U32()))
	case op == wasm.I32Const || op == wasm.I64Const:
		p.push(p.constant(wasm.I32-(op-wasm.I32Const), p.Signed()))
	case op >= wasm.I32Eqz && op <= wasm.I64Extend32S:
		p.numeric(op)
	case op >= wasm.I32Load && op <= wasm.I64Store32:
		p.U32() // the alignment
		p.access(accesses[op-wasm.I32Load], int64(p.U32()))
	case p.Err == nil:
		p.At--
		p.instruction(p.Instruction())
	}
}

func (p *parser) instruction(in wasm.Instruction) {
	switch op := in.Opcode; {
	case p.Err != nil || op == wasm.Nop:
	case op == wasm.F32Const || op == wasm.F64Const:
		p.push(p.constant(wasm.I32-(op-wasm.F32Const), in.Operand))
	case op == wasm.GlobalGet || op == wasm.GlobalSet:
		p.global(op, in.Operand)
	case op == wasm.Call:
		p.call(int(in.Operand))
	case op == wasm.CallIndirect:
		p.callIndirect(int(in.Operand))
	case op <= wasm.Return:
		p.control(in)
	default:
		p.other(in)
	}
}

func (p *parser) push(e *expression) { p.stack = append(p.stack, e) }

// anyInteger is a type for pop.
const anyInteger = 0

// pop returns the top operand, which must have a type, and leaves at most the given need.
func (p *parser) pop(typ byte, need uint8) *expression {
	if len(p.stack) == p.scopes[len(p.scopes)-1].height {
		p.Fail(errors.New("an operand is missing"))
		return p.constant(wasm.I32, 0)
	}
	e := p.stack[len(p.stack)-1]
	p.stack = p.stack[:len(p.stack)-1]
	if e.typ != typ && (typ != anyInteger || e.typ == wasm.V128) {
		p.Fail(fmt.Errorf("an operand has type 0x%02x, expected 0x%02x", e.typ, typ))
	}
	if e.need > need {
		return p.computed(e)
	}
	return e
}

func (p *parser) emit(s statement) { p.statements = append(p.statements, s) }

// temporary returns a variable that keeps its value until the stack is empty.
func (p *parser) temporary(typ byte) variable {
	if typ != wasm.I32 && typ != wasm.I64 {
		p.Fail(errors.New("a vector is not stored at once"))
	}
	pool := widthOf(typ) / 8
	if p.taken[pool] == len(p.temporaries[pool]) {
		p.temporaries[pool] = append(p.temporaries[pool], p.newVariable(typ))
	}
	p.taken[pool]++
	return p.temporaries[pool][p.taken[pool]-1]
}

func (p *parser) isTemporary(e *expression) bool {
	return e.op == opVariable && variable(e.value) >= p.locals
}

// computed computes a value now, and returns the temporary that holds it.
func (p *parser) computed(e *expression) *expression {
	v := p.temporary(e.typ)
	p.emit(statement{kind: set, variable: v, a: e})
	return p.variable(e.typ, v)
}

// settle computes the operands that depend on some variables or, if volatile is true, on the memory or the context.
func (p *parser) settle(changed variables, volatile bool) {
	for i, e := range p.stack {
		if (e.reads&changed != 0 || volatile && e.volatile) && !p.isTemporary(e) {
			p.stack[i] = p.computed(e)
		}
	}
}

// last returns the last statement of the current block, or nil.
func (p *parser) last() *statement {
	if len(p.statements) == p.blocks[p.current].first {
		return nil
	}
	return &p.statements[len(p.statements)-1]
}

func (p *parser) assign(v variable, e *expression) {
	if e.is(v) {
		return
	}
	p.settle(v.set(), false)
	adds := func(e *expression) bool { return e.op == opAdd && e.a.is(v) && e.b.op == opConstant }
	switch last := p.last(); {
	case last != nil && p.isTemporary(e) && e.is(last.variable):
		last.variable = v
	case last != nil && last.kind == set && last.variable == v && adds(e) && adds(last.a):
		last.a = p.binary(opAdd, last.a, e.b)
	default:
		p.emit(statement{kind: set, variable: v, a: e})
	}
}

func (p *parser) local(op byte, index int64) {
	if index >= int64(p.locals-firstLocal) {
		p.Fail(fmt.Errorf("there is no local %d", index))
		return
	}
	v := firstLocal + variable(index)
	typ := p.types[v]
	switch {
	case typ == wasm.V128: // it can only ever be zero
		if op != wasm.LocalGet && p.pop(typ, maxNeed).op != opZeroVector {
			p.Fail(errors.New("a vector is not stored at once"))
		}
		if op != wasm.LocalSet {
			p.push(p.node(opZeroVector, typ, 0, nil, nil))
		}
		return
	case index != 1 || !p.conventional:
	case op == wasm.LocalGet:
		v = stackPointer
	case op == wasm.LocalTee && p.Skip(setStackPointer):
		v, op = stackPointer, wasm.LocalSet
	default:
		p.Fail(errUnconventional)
	}
	if op != wasm.LocalGet {
		p.assign(v, p.pop(typ, maxNeed))
	}
	if op != wasm.LocalSet {
		p.push(p.variable(typ, v))
	}
}

func (p *parser) global(op byte, index int64) {
	if index >= int64(len(p.module.globals)) {
		p.Fail(fmt.Errorf("there is no global %d", index))
		return
	}
	typ, offset := p.module.globals[index].Type, globalsAt+8*int32(index)
	switch {
	case op == wasm.GlobalGet && index == 0:
		p.push(p.variable(typ, stackPointer))
	case op == wasm.GlobalGet:
		p.push(p.context(typ, offset))
	case index == 0 && p.conventional:
		p.Fail(errUnconventional)
	case index == 0:
		p.assign(stackPointer, p.pop(typ, maxNeed))
	default:
		p.effect(statement{kind: setContext, value: int64(offset), a: p.pop(typ, maxNeed)})
	}
}

// effect emits a statement that writes to the memory or the context.
func (p *parser) effect(s statement) {
	p.settle(0, true)
	s.variable = noVariable
	p.emit(s)
}
