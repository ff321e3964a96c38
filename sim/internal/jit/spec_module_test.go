//go:build linux && amd64

package jit

import (
	"errors"
	"strings"

	"muster/sim/internal/wasm"
)

// The compiler gives global 0 to Go's stack pointer. Global 1 receives the result of a case.
const (
	resultGlobal = 1
	addedGlobals = 2
)

// unsupportedBody replaces a function that cannot be adapted. Calling it is a Failure, since 0xff is no instruction.
var unsupportedBody = code(0, 0xff)

// adapter rewrites a module of the specification so that it follows the conventions of Go's linker. It adds two globals
// in front, and a second parameter to each func(i32) i32, which the compiler would take for a Go function.
type adapter struct {
	original          *wasm.Module
	functions, bodies [][]byte
}

func newAdapter(m *wasm.Module) (*adapter, error) {
	if m.Section(wasm.ImportSection) != nil || m.Section(wasm.StartSection) != nil {
		return nil, errors.New("the module has imports or a start function")
	}
	a := &adapter{original: m}
	for f := range m.Bodies {
		a.addCopy(f, nil)
	}
	return a, nil
}

func supportedSignature(s wasm.Signature) bool {
	numbers := string([]byte{wasm.I32, wasm.I64, wasm.F32, wasm.F64})
	return len(s.Results) <= 1 && len(s.Parameters) <= maxParameters &&
		strings.Trim(s.Parameters+s.Results, numbers) == ""
}

func (a *adapter) signature(f int) wasm.Signature { return a.original.Types[a.original.Functions[f]] }

// add appends a function and returns its index.
func (a *adapter) add(typ int, body []byte) int {
	a.functions, a.bodies = append(a.functions, wasm.AppendU32(nil, typ)), append(a.bodies, wasm.AppendSized(nil, body))
	return len(a.bodies) - 1
}

// addCopy appends a copy of function f that has constant instructions in place of some parameters, by index.
func (a *adapter) addCopy(f int, constants map[int64][]byte) int {
	return a.add(int(a.original.Functions[f]), a.body(f, constants))
}

func (a *adapter) body(f int, constants map[int64][]byte) []byte {
	r := wasm.Reader{Data: a.original.Bodies[f]}
	r.Vector(func() { r.U32(); r.Byte() }) // the locals
	out := code(r.Data[:r.At])
	instructions := r.Instructions(nil)
	if r.Err != nil || !supportedSignature(a.signature(f)) {
		return unsupportedBody
	}
	for _, in := range instructions {
		if in.Opcode == wasm.LocalSet || in.Opcode == wasm.LocalTee {
			delete(constants, in.Operand)
		}
	}
	for _, in := range instructions {
		switch op, index := in.Opcode, int(in.Operand); {
		case op == wasm.LocalGet && constants[in.Operand] != nil:
			out = append(out, constants[in.Operand]...)
		case op >= wasm.LocalGet && op <= wasm.LocalTee && a.signature(f) == wasm.GoSignature && index > 0:
			out = wasm.AppendU32(append(out, op), index+1)
		case op == wasm.GlobalGet || op == wasm.GlobalSet:
			out = wasm.AppendU32(append(out, op), index+addedGlobals)
		case op == wasm.CallIndirect || op == wasm.Call && !supportedSignature(a.signature(index)):
			return unsupportedBody
		case op == wasm.Call:
			out = append(out, adaptedCall(index, a.signature(index))...)
		default:
			out = append(out, r.Data[in.Start:in.End]...)
		}
	}
	return out
}

// adaptedCall returns the call of a function with this original signature.
func adaptedCall(f int, original wasm.Signature) (out []byte) {
	if original == wasm.GoSignature {
		out = i32(0)
	}
	return wasm.AppendU32(code(out, wasm.Call), f)
}

// toBits holds the instructions that reinterpret a number and extend it to an i64 without a sign.
var toBits = map[byte]string{wasm.I32: "\xad", wasm.F32: "\xbc\xad", wasm.F64: "\xbd"}

// addCase appends a func() that calls an export and stores its result in resultGlobal. arguments are constant
// instructions. The callee is a copy, into which the arguments that inline selects are written.
func (a *adapter) addCase(export string, arguments [][]byte, inline func(index, count int) bool) int {
	typ := len(a.original.Types)
	f, found := a.original.Export(export, wasm.FunctionKind)
	if !found || !supportedSignature(a.signature(int(f))) {
		return a.add(typ, unsupportedBody)
	}
	body, constants := code(0), map[int64][]byte{}
	for i, argument := range arguments {
		if body = code(body, argument); inline(i, len(arguments)) {
			constants[int64(i)] = argument
		}
	}
	signature := a.signature(int(f))
	body = code(body, adaptedCall(a.addCopy(int(f), constants), signature))
	if signature.Results != "" {
		body = code(body, toBits[signature.Results[0]], wasm.GlobalSet, resultGlobal)
	}
	return a.add(typ, code(body, wasm.End))
}

// types returns the adapted types, followed by func().
func (a *adapter) types() (types [][]byte) {
	for _, s := range a.original.Types {
		if s == wasm.GoSignature {
			s.Parameters += s.Parameters
		} else if !supportedSignature(s) {
			s = wasm.Signature{}
		}
		types = append(types, wasm.AppendSized(wasm.AppendSized(code(0x60), []byte(s.Parameters)), []byte(s.Results)))
	}
	return append(types, code(0x60, 0, 0))
}

func (a *adapter) globals() ([][]byte, error) {
	globals := [][]byte{code(wasm.I32, 1, i32(0), wasm.End), code(wasm.I64, 1, i64(0), wasm.End)}
	section := a.original.Section(wasm.GlobalSection)
	if section == nil {
		return globals, nil
	}
	r := wasm.Reader{Data: section.Data}
	r.Vector(func() {
		typ, _, initial, _ := bitsOf(r.Byte()), r.Byte(), r.Instruction(), r.Byte()
		globals = append(globals, code(typ, 1, constantOf(typ, uint64(initial.Operand)), wasm.End))
	})
	return globals, r.Err
}

// encode returns the adapted module without its memory. Its _start is the last case.
func (a *adapter) encode() ([]byte, error) {
	globals, err := a.globals()
	m := wasm.Module{Sections: []wasm.Section{
		{ID: wasm.TypeSection, Data: vector(a.types()...)},
		{ID: wasm.FunctionSection, Data: vector(a.functions...)},
		{ID: wasm.TableSection, Data: code(1, 0x70, 0, 1)},
		{ID: wasm.GlobalSection, Data: vector(globals...)},
		{ID: wasm.ExportSection, Data: wasm.AppendU32(code(1, "\x06_start", wasm.FunctionKind), len(a.bodies)-1)},
		{ID: wasm.CodeSection, Data: vector(a.bodies...)},
		{ID: wasm.CustomSection, Data: code("\x09producers", 1, "\x08language", 1, "\x02Go\x06go1.26")},
	}}
	return m.Encode(), err
}

// pageLimits returns the initial and the largest size of a module's memory, in pages.
func pageLimits(m *wasm.Module) (initial, largest uint32) {
	largest = 1 << 16
	if section := m.Section(wasm.MemorySection); section != nil {
		r := wasm.Reader{Data: section.Data}
		r.Vector(func() {
			bounded := r.Byte() == 1
			if initial = r.U32(); bounded {
				largest = r.U32()
			}
		})
	}
	return initial, largest
}
