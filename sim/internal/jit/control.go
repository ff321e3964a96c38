package jit

import (
	"errors"
	"fmt"

	"muster/sim/internal/wasm"
)

// scope is an open block, loop or if, or the function itself.
type scope struct {
	kind   byte // the opcode that opened it; wasm.Return for the function
	result byte
	holder variable // of the result
	height int      // of the stack below it
	target blockID  // of branches to it
	// otherwise is where an if continues if its condition is false.
	otherwise blockID
}

// carried returns the type of the value that a branch to the scope passes.
func (s *scope) carried() byte {
	if s.kind == wasm.Loop {
		return wasm.NoType
	}
	return s.result
}

// direct reports whether a branch to the scope is a plain jump.
func (s *scope) direct() bool { return s.kind != wasm.Return && s.carried() == wasm.NoType }

func (p *parser) newBlock() blockID { return p.addBlock(block{}) }

func (p *parser) begin(id blockID) {
	p.current, p.order = id, append(p.order, id)
	p.blocks[id].first, p.blocks[id].loops = len(p.statements), p.loops
}

// finish ends the current block.
func (p *parser) finish(exit exitKind, value *expression, targets ...blockID) {
	b := &p.blocks[p.current]
	b.end, b.exit, b.value = len(p.statements), exit, value
	p.setTargets(p.current, targets...)
}

// addEntries adds the blocks that take the arguments and jump to start.
func (p *parser) addEntries(start blockID) {
	for e := range entries {
		if e == resuming && p.signature != wasm.GoSignature {
			p.entries[e] = p.entries[fresh]
			break
		}
		p.entries[e] = p.newBlock()
		p.begin(p.entries[e])
		p.emit(statement{kind: enter, variable: noVariable})
		for i, typ := range []byte(p.signature.Parameters) {
			argument := p.context(bitsOf(typ), argumentAt(p.signature, i))
			if e == fresh && p.signature == wasm.GoSignature {
				argument = p.constant(typ, 0)
			}
			p.emit(statement{kind: set, variable: firstLocal + variable(i), a: argument})
		}
		p.finish(jumpExit, nil, start)
	}
}

// skipDispatch lets a fresh call bypass the test of PC_B with which a restructured function begins.
func (p *parser) skipDispatch(start blockID) {
	b := &p.blocks[start]
	if test := b.value; p.signature == wasm.GoSignature && b.first == b.end && b.exit == branchExit &&
		condition(test.value) == equal && test.a.is(firstLocal) && test.b.equals(0) {
		p.successors(&p.blocks[p.entries[fresh]])[0] = p.successors(b)[0]
	}
}

func (p *parser) control(in wasm.Instruction) {
	switch in.Opcode {
	case wasm.Block, wasm.Loop, wasm.If:
		p.open(in.Opcode, bitsOf(byte(in.Operand)))
		return
	case wasm.Else, wasm.End:
		s := &p.scopes[len(p.scopes)-1]
		p.leave(s, s.result)
		if len(p.stack) != s.height {
			p.Fail(errors.New("operands are left at the end of a block"))
		}
		p.close(in.Opcode)
		return
	case wasm.BrIf:
		p.branchIf(p.scope(in.Operand))
		return
	case wasm.Br:
		p.branch(p.scope(in.Operand))
	case wasm.Return:
		p.branch(&p.scopes[0])
	case wasm.BrTable:
		p.branchTable(wasm.Reader{Data: p.Data[in.Start+1 : in.End]})
	case wasm.Unreachable:
		p.finish(trapExit, nil)
	}
	p.skipDeadCode()
}

func (p *parser) scope(depth int64) *scope {
	if depth >= int64(len(p.scopes)) {
		p.Fail(fmt.Errorf("there is no label %d", depth))
		return &p.scopes[0]
	}
	return &p.scopes[len(p.scopes)-1-int(depth)]
}

// test pops a condition, and returns it as a comparison.
func (p *parser) test() *expression {
	return p.compare(notEqual, p.pop(wasm.I32, maxNeed), p.constant(wasm.I32, 0))
}

func (p *parser) open(kind, result byte) {
	var test *expression
	if kind == wasm.If {
		test = p.test()
	}
	p.settle(^variables(0), true) // so that the operands are the same on all paths through it
	s := scope{kind: kind, result: result, height: len(p.stack), target: p.newBlock()}
	if result != wasm.NoType {
		s.holder = p.newVariable(result)
	}
	switch kind {
	case wasm.Loop:
		p.finish(jumpExit, nil, s.target)
		p.loops++
		p.begin(s.target)
	case wasm.If:
		then := p.newBlock()
		s.otherwise = p.newBlock()
		p.finish(branchExit, test, then, s.otherwise)
		p.begin(then)
		// Go compares 64 bits. This is the work meter, when it has counted a whole chunk.
		p.blocks[then].cold = condition(test.value) == greater && test.a.typ == wasm.I32
	}
	p.scopes = append(p.scopes, s)
}

// leave ends the current block where the code falls out of a scope.
func (p *parser) leave(s *scope, result byte) {
	if s.kind == wasm.Loop {
		s.kind, s.target = wasm.Block, p.newBlock()
		p.loops--
	}
	var value *expression
	if result != wasm.NoType {
		value = p.pop(result, maxNeed)
	}
	p.transfer(s, value)
}

// close handles else or end, after the current block has been finished.
func (p *parser) close(op byte) {
	s := &p.scopes[len(p.scopes)-1]
	p.stack = p.stack[:s.height]
	switch {
	case op == wasm.Else && s.kind == wasm.If:
		s.kind = wasm.Block
		p.begin(s.otherwise)
		return
	case op == wasm.Else || s.kind == wasm.If && s.result != wasm.NoType:
		p.Fail(errors.New("if and else do not match"))
	case s.kind == wasm.If:
		p.begin(s.otherwise)
		p.finish(jumpExit, nil, s.target)
	case s.kind == wasm.Loop:
		s.target = p.newBlock()
		p.loops--
	}
	p.scopes = p.scopes[:len(p.scopes)-1]
	if s.kind == wasm.Return {
		return
	}
	if p.unwinds && len(p.scopes) == 1 && string(p.Data[p.At:]) != returnUnwinding {
		p.Fail(errUnconventional)
	}
	p.begin(s.target)
	if s.result != wasm.NoType {
		p.push(p.variable(s.result, s.holder))
	}
}

// skipDeadCode skips the rest of the innermost scope.
func (p *parser) skipDeadCode() {
	for depth := 0; p.Err == nil; {
		switch op := p.Instruction().Opcode; {
		case op == wasm.Block || op == wasm.Loop || op == wasm.If:
			depth++
		case depth == 0 && (op == wasm.End || op == wasm.Else):
			p.close(op)
			return
		case op == wasm.End:
			depth--
		}
	}
}

// transfer ends the current block with a jump to a scope's label. value may be nil.
func (p *parser) transfer(s *scope, value *expression) {
	switch {
	case s.kind != wasm.Return:
		if value != nil {
			p.emit(statement{kind: set, variable: s.holder, a: value})
		}
		p.finish(jumpExit, nil, s.target)
	case p.signature != wasm.GoSignature:
		p.finish(returnExit, value)
	case value.equals(0):
		p.finish(returnExit, nil)
	case value.op == opConstant:
		p.finish(unwindExit, nil)
	default:
		unwind, done := p.newBlock(), p.newBlock()
		p.finish(branchExit, p.compare(notEqual, value, p.constant(wasm.I32, 0)), unwind, done)
		p.begin(unwind)
		p.finish(unwindExit, nil)
		p.begin(done)
		p.finish(returnExit, nil)
	}
}

// branch ends the current block with a jump to a scope's label. It leaves the stack as it is.
func (p *parser) branch(s *scope) {
	var value *expression
	if typ := s.carried(); typ != wasm.NoType {
		value = p.pop(typ, maxNeed)
		p.push(value)
	}
	p.transfer(s, value)
}

func (p *parser) branchIf(s *scope) {
	test, next := p.test(), p.newBlock()
	if s.direct() {
		p.finish(branchExit, test, s.target, next)
	} else {
		taken := p.newBlock()
		p.finish(branchExit, test, taken, next)
		p.begin(taken)
		p.branch(s)
	}
	p.begin(next)
}

func (p *parser) branchTable(labels wasm.Reader) {
	index := p.pop(wasm.I32, maxNeed)
	p.finish(tableExit, index)
	from, first := p.current, len(p.targets)
	var scopes []*scope
	for n := int64(labels.U32()); n >= 0; n-- {
		s := p.scope(int64(labels.U32()))
		scopes, p.targets = append(scopes, s), append(p.targets, s.target)
	}
	p.blocks[from].endTarget = len(p.targets)
	for i, s := range scopes {
		if !s.direct() {
			p.targets[first+i] = p.newBlock()
			p.begin(p.targets[first+i])
			p.branch(s)
		}
	}
}
