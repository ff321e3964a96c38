package jit

import (
	"bytes"
	"errors"
	"fmt"

	"muster/sim/internal/wasm"
)

// entry is a way into a function. Only functions with wasm.GoSignature have two entries.
type entry uint8

const (
	fresh    entry = iota // for PC_B 0, which is not passed
	resuming              // for any PC_B
	entries
)

// argumentAt returns the offset in the context at which an argument is passed. Results are returned in rax.
func argumentAt(s wasm.Signature, i int) int32 {
	if s == wasm.GoSignature {
		return resumeAtAt
	}
	return argumentsAt + 8*int32(i)
}

// rarelyCalled are prefixes of the names of functions whose callers' blocks are cold.
var rarelyCalled = [][]byte{
	[]byte("runtime.gcWriteBarrier"), []byte("runtime.growslice"), []byte("runtime.throw"), []byte("runtime.fatal"),
	[]byte("runtime.traceAcquire"), []byte("runtime.traceLocker"), []byte("runtime.machinePoint"), []byte("fmt.Errorf"),
}

func (p *parser) call(index int) {
	m := p.module
	if index < len(m.imports) {
		signature := m.imports[index].signature
		for i := len(signature.Parameters) - 1; i >= 0; i-- {
			p.pass(argumentsAt+8*int32(i), p.pop(bitsOf(signature.Parameters[i]), maxNeed))
		}
		p.settle(0, true)
		p.result(statement{kind: callHost, value: int64(index)}, resultOf(signature))
		if p.conventional {
			p.Skip(copyStackPointer)
		}
		return
	}
	index -= len(m.imports)
	if index >= len(m.functions) {
		p.Fail(fmt.Errorf("there is no function %d", index))
		return
	}
	callee := &m.functions[index]
	for _, prefix := range rarelyCalled {
		if bytes.HasPrefix(callee.name, prefix) {
			p.blocks[p.current].cold = true
		}
	}
	p.callGuest(statement{kind: callDirect, value: int64(index)}, callee.signature)
}

// pass stores an argument. No operand on the stack reads the stored arguments.
func (p *parser) pass(offset int32, e *expression) {
	p.emit(statement{kind: setContext, variable: noVariable, value: int64(offset), a: e})
}

func (p *parser) callIndirect(typ int) {
	if types := p.module.types; typ >= len(types) || types[typ] != wasm.GoSignature {
		p.Fail(errors.New("an indirect call is not of a Go function"))
		return
	}
	p.callGuest(statement{kind: callIndirect, a: p.pop(wasm.I32, maxNeed)}, wasm.GoSignature)
}

func (p *parser) callGuest(call statement, signature wasm.Signature) {
	isGo := signature == wasm.GoSignature
	for i := len(signature.Parameters) - 1; i >= 0; i-- {
		argument := p.pop(bitsOf(signature.Parameters[i]), maxNeed)
		if isGo && argument.equals(0) {
			break
		}
		if isGo {
			call.entry = resuming
		}
		p.pass(argumentAt(signature, i), argument)
	}
	p.settle(^variables(0), true)
	if p.conventional && !p.Skip(copyStackPointer) {
		p.Fail(errUnconventional)
	}
	if isGo && p.passesUnwinding() {
		// The function may be resumed after this call, with all locals zero. So it cannot rely on Go's registers, which
		// have 64 bits, although the paths of a dispatch or after a panic make it look so.
		call.variable, call.forgets = noVariable, p.wide
		p.emit(call)
		return
	}
	call.catches = isGo
	p.result(call, resultOf(signature))
}

// passesUnwinding reports whether the function, after the call that was just read, unwinds if its callee does. If so,
// it consumes the test of the callee's result, or supplies a result of 0.
func (p *parser) passesUnwinding() bool {
	if !p.conventional {
		return false
	}
	ahead := p.Reader
	switch in := ahead.Instruction(); {
	case in.Opcode == wasm.Return:
		p.push(p.constant(wasm.I32, 0))
		return true
	case in.Opcode == wasm.BrIf && in.Operand == int64(len(p.scopes)-2) &&
		p.scopes[1].kind == wasm.Block && p.scopes[1].direct():
		p.At, p.unwinds = ahead.At, true
		return true
	}
	return false
}

// result emits a call, and pushes its result if it has one.
func (p *parser) result(call statement, typ byte) {
	call.variable = noVariable
	if typ != wasm.NoType {
		call.variable = p.temporary(typ)
		p.push(p.variable(typ, call.variable))
	}
	p.emit(call)
}
