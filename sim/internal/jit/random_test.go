//go:build linux && amd64

package jit

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"

	"muster/sim/internal/wasm"
)

var programs = flag.Int("programs", 800, "the number of random programs to compare")

// author writes a random program that ends. Functions call only later ones, and loops have counters.
type author struct {
	*rand.Rand
	numerics map[byte][]numeric // by result

	types []byte // of the functions, from _start on
	// Of the current function:
	index        int
	locals       []byte
	reserved     int    // locals that random code does not write
	labels       []byte // the type that each open label takes, or 0 if a branch must not go there
	conventional bool
	counter      int // the next local for a loop
	budget       int
}

// loopCounters is how many loops can be nested.
const loopCounters = 2

func randomProgram(seed uint64) *program {
	a := &author{Rand: rand.New(rand.NewPCG(seed, 0)), numerics: map[byte][]numeric{}, types: []byte{startType}}
	for _, n := range numerics() {
		// Floating-point operations are independent of their surroundings, so conversions stand for all.
		integers := !slices.ContainsFunc([]byte(n.operands+n.result), func(typ byte) bool { return typ < wasm.I64 })
		if integers || n.result == "\x7c" && n.operands[0] >= wasm.I64 && n.code[0] != wasm.F64Reinterpret ||
			n.code[0] == wasm.Bulk && n.operands == "\x7c" {
			a.numerics[n.result[0]] = append(a.numerics[n.result[0]], n)
		}
	}
	for range 4 {
		a.types = append(a.types, []byte{goType, goType, helperType}[a.IntN(3)])
	}
	p := &program{}
	for a.index = range a.types {
		p.add(a.types[a.index], a.function())
	}
	return p
}

func (a *author) function() []byte {
	typ := a.types[a.index]
	parameters := [][]byte{nil, {wasm.I32}, {wasm.I64, wasm.I64}}[typ]
	a.locals = slices.Concat(parameters, slices.Repeat([]byte{wasm.I32}, 1+loopCounters))
	a.counter, a.reserved, a.budget = len(parameters)+1, len(a.locals), 150
	a.locals = append(a.locals, wasm.I32, wasm.I64, wasm.F64)
	for range []int{0, 3, 12, 70}[a.IntN(4)] {
		a.locals = append(a.locals, wasm.I32-byte(min(a.IntN(4), 1)))
	}
	var groups [][]byte
	for _, local := range a.locals[len(parameters):] {
		groups = append(groups, []byte{1, local})
	}
	body := vector(groups...)

	a.conventional = typ == goType && a.IntN(4) > 0
	a.labels = []byte{[]byte{wasm.NoType, 0, wasm.I64}[typ]}
	if a.conventional {
		a.labels = append(a.labels, wasm.NoType)
		body = code(body, copyStackPointer, wasm.Block, wasm.NoType)
	}
	if typ == goType && a.IntN(2) == 0 { // a dispatch
		body = code(body, wasm.Block, wasm.NoType, wasm.LocalGet, 0, wasm.I32Eqz, wasm.BrIf, 0, a.within(0, 0),
			wasm.End)
	}
	for range 8 {
		body = code(body, a.statement())
	}
	for i, local := range a.locals {
		if a.IntN(4) > 0 {
			body = code(body, i32(0x1000*(1+a.index)), wasm.LocalGet, i, storeOf(local, 8*i))
		}
	}
	body = code(body, i32(0x7000), wasm.GlobalGet, 0, storeOf(wasm.I32, 8*a.index))
	switch {
	case a.conventional:
		return code(body, i32(0), wasm.Return, wasm.End, returnUnwinding)
	case typ == goType:
		return code(body, a.value(wasm.I64, 2), wasm.I64Eqz, wasm.End)
	case typ == helperType:
		return code(body, a.value(wasm.I64, 2), wasm.End)
	}
	return code(body, wasm.End)
}

// within returns the content of a block with a label and a result, which may be 0.
func (a *author) within(label, result byte) (out []byte) {
	a.labels = append(a.labels, label)
	for range a.IntN(4) {
		out = code(out, a.statement())
	}
	if result != 0 {
		out = code(out, a.value(result, 2))
	}
	if a.IntN(12) == 0 {
		out = code(out, a.leave())
	}
	a.labels = a.labels[:len(a.labels)-1]
	return out
}

// label returns the depth of a label that takes a type, or -1.
func (a *author) label(typ byte) int {
	for range 4 {
		if depth := min(a.IntN(len(a.labels)), a.IntN(len(a.labels))); a.labels[len(a.labels)-1-depth] == typ {
			return depth
		}
	}
	return -1
}

// leave returns an unconditional branch, or nothing.
func (a *author) leave() []byte {
	typ := a.labels[len(a.labels)-1]
	var value []byte
	if typ == 0 {
		return nil
	} else if typ != wasm.NoType {
		value = a.value(typ, 2)
	}
	if a.IntN(2) == 0 {
		return code(value, wasm.Br, max(0, a.label(typ)), wasm.Block, wasm.NoType, wasm.End)
	}
	count := a.IntN(7)
	out := code(value, a.value(wasm.I32, 2))
	if a.IntN(4) > 0 { // most other values take the default
		out = code(out, i32(7), wasm.I32And, i32(a.IntN(3)-1), wasm.I32Add)
	}
	out = code(out, wasm.BrTable, count)
	for range count + 1 {
		out = code(out, max(0, a.label(typ)))
	}
	return out
}

func (a *author) local(typ byte, first int) int {
	for {
		if i := first + min(a.IntN(len(a.locals)-first), a.IntN(len(a.locals)-first)); a.locals[i] == typ {
			return i
		}
	}
}

func (a *author) integer() byte { return wasm.I32 - byte(a.IntN(2)) }

func (a *author) address() []byte {
	switch choice := a.IntN(6); {
	case choice == 0:
		return i32(a.IntN(256))
	case choice == 1 && a.conventional:
		return code(wasm.LocalGet, 1)
	case choice == 2:
		return code(wasm.GlobalGet, 0, i32(a.IntN(64)-8), wasm.I32Add)
	case choice == 3:
		return code(a.value(wasm.I64, 2), i64(1<<32+0xf8), wasm.I64And, i64(8), wasm.I64Add, wasm.I32WrapI64)
	}
	return code(a.value(wasm.I32, 2), i32(0xff), wasm.I32And)
}

func (a *author) statement() []byte {
	a.budget--
	typ := a.integer()
	switch choice := a.IntN(14); {
	case a.budget < 0:
	case choice < 3:
		op := wasm.I32Store + byte(a.IntN(9))
		if stored := accesses[op-wasm.I32Load]; op != wasm.I32Store+2 && op != wasm.I32Store+3 {
			return code(a.address(), a.value(stored.typ, 4), withOffset(op, a.IntN(200)))
		}
	case choice == 3:
		return code(a.value(typ, 3), wasm.GlobalSet, int(typ-wasm.I64)+1)
	case choice == 4:
		return code(a.value(wasm.I32, 3), wasm.If, wasm.NoType, a.within(wasm.NoType, 0), wasm.End)
	case choice == 5:
		return code(wasm.Block, wasm.NoType, a.within(wasm.NoType, 0), wasm.End)
	case choice == 6:
		if depth := a.label(wasm.NoType); depth >= 0 && depth < len(a.labels)-2 {
			return code(a.value(wasm.I32, 3), wasm.BrIf, depth)
		}
	case choice == 7 && a.counter < a.reserved:
		counter := a.counter
		a.counter++
		defer func() { a.counter-- }()
		return code(i32(3), wasm.LocalSet, counter, wasm.Loop, wasm.NoType, a.within(0, 0),
			wasm.LocalGet, counter, i32(1), wasm.I32Sub, wasm.LocalTee, counter, wasm.BrIf, 0, wasm.End)
	case choice == 8:
		size := code(a.value(wasm.I32, 2), i32(127), wasm.I32And)
		if a.IntN(2) == 0 {
			return code(a.address(), a.address(), size, wasm.Bulk, wasm.BulkCopy, 0, 0)
		}
		return code(a.address(), a.value(wasm.I32, 3), size, wasm.Bulk, wasm.BulkFill, 0)
	case choice == 9 && a.conventional:
		out := code(wasm.LocalGet, 1, i32(8*a.IntN(3)), wasm.I32Add+a.IntN(2), wasm.LocalTee, 1, setStackPointer)
		if call := a.call(goType); call != nil {
			out = code(out, call, wasm.BrIf, len(a.labels)-2)
			for i, local := range a.locals { // as Go does, it relies on none of these after such a call
				if local == wasm.I64 || local == wasm.F64 {
					out = code(out, constantOf(local, uint64(i)), wasm.LocalSet, i)
				}
			}
		}
		return out
	case choice == 9:
		return code(wasm.GlobalGet, 0, i32(8), wasm.I32Add+a.IntN(2), wasm.GlobalSet, 0)
	case choice == 10:
		return code(a.address(), a.address(), wasm.Vector, wasm.VectorLoad, 0, 8, wasm.Vector, wasm.VectorStore, 0, 3)
	case choice == 11:
		return code(a.value(typ, 3), wasm.Drop)
	}
	return code(a.value(typ, 4), wasm.LocalSet, a.local(typ, a.reserved))
}

// call returns a call of a later function of a type, or nil.
func (a *author) call(typ byte) (out []byte) {
	callee := a.index + 1 + a.IntN(len(a.types))
	if callee >= len(a.types) || a.types[callee] != typ || a.budget < 0 {
		return nil
	}
	a.budget -= 20
	switch {
	case typ == helperType:
		out = code(a.value(wasm.I64, 2), a.value(wasm.I64, 2))
	case a.IntN(2) == 0:
		out = i32(0)
	default:
		out = a.value(wasm.I32, 2)
	}
	if typ == goType && a.IntN(2) == 0 {
		out = code(out, i32(callee+1), wasm.CallIndirect, goType, 0)
	} else {
		out = code(out, wasm.Call, callee+1)
	}
	if a.conventional && a.IntN(50) > 0 {
		out = code(out, copyStackPointer)
	}
	return out
}

func (a *author) value(typ byte, depth int) []byte {
	switch choice := a.IntN(20); {
	case depth == 0 || choice < 2:
		if choice%3 == 0 && typ != wasm.F64 {
			return constantOf(typ, edgeIntegers[a.IntN(len(edgeIntegers))])
		}
		return code(wasm.LocalGet, a.local(typ, 0))
	case choice == 2:
		return code(a.value(typ, depth-1), wasm.LocalTee, a.local(typ, a.reserved))
	case choice == 3:
		return code(a.value(typ, depth-1), a.value(typ, depth-1), a.value(wasm.I32, depth-1), wasm.Select)
	case typ == wasm.F64:
	case choice < 7:
		for {
			if op := wasm.I32Load + byte(a.IntN(14)); accesses[op-wasm.I32Load].typ == typ && op&^1 != wasm.I32Load+2 {
				return code(a.address(), withOffset(op, a.IntN(200)))
			}
		}
	case choice == 7:
		return code(wasm.GlobalGet, int(typ-wasm.I64)+1)
	case choice == 8 && a.budget > 0:
		a.budget -= 5
		return code(a.value(wasm.I32, depth-1), wasm.If, typ, a.within(typ, typ), wasm.Else, a.within(typ, typ),
			wasm.End)
	case choice == 9:
		if label := a.label(typ); label >= 0 && label < len(a.labels)-1 {
			return code(a.value(typ, depth-1), a.value(wasm.I32, depth-1), wasm.BrIf, label)
		}
	case choice == 10 || choice == 11:
		callee := byte(goType) // which returns an i32
		if typ == wasm.I64 {
			callee = helperType
		}
		if call := a.call(callee); call != nil {
			return call
		}
	case choice == 12 && typ == wasm.I64:
		return code(a.value(typ, depth-1), a.value(typ, depth-1), wasm.Call, 0)
	case choice == 12 && a.IntN(8) == 0:
		return code(wasm.MemorySize, 0, i32(a.IntN(2)), wasm.MemoryGrow, 0, wasm.I32Add)
	case choice == 13:
		add, shift := byte(wasm.I64Add), byte(wasm.I64And+3)
		if typ == wasm.I32 {
			add, shift = wasm.I32Add, wasm.I32And+3
		}
		return code(a.value(typ, depth-1), a.value(typ, 0), constantOf(typ, a.Uint64N(5)), shift, add)
	}
	n := a.numerics[typ][a.IntN(len(a.numerics[typ]))]
	var out []byte
	for _, operand := range []byte(n.operands) {
		out = code(out, a.value(operand, depth-1))
	}
	// A divisor is rarely 0 or -1.
	if op := n.code[0]; op >= wasm.I32Add+3 && op < wasm.I32And && a.IntN(300) > 0 {
		out = code(out, i32(-3), wasm.I32And, i32(1), wasm.I32And+1)
	} else if op >= wasm.I64Add+3 && op < wasm.I64And && a.IntN(300) > 0 {
		out = code(out, i64(-3), wasm.I64And, i64(1), wasm.I64And+1)
	}
	return code(out, n.code)
}

func TestRandomPrograms(t *testing.T) {
	interpreter := newReference(t, wazero.NewRuntimeConfigInterpreter())
	ended := 0
	for seed := range *programs {
		if interpreter.agree(t, randomProgram(uint64(seed)), fmt.Sprint("seed ", seed)).trap == "" {
			ended++
		}
	}
	require.Greater(t, ended, *programs*3/4, "most programs must run to their end")
}

func FuzzRandomPrograms(f *testing.F) {
	f.Add(uint64(1))
	f.Fuzz(func(t *testing.T, seed uint64) {
		newReference(t, wazero.NewRuntimeConfigInterpreter()).agree(t, randomProgram(seed), "")
	})
}
