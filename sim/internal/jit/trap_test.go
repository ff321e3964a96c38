//go:build linux && amd64

package jit

import (
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"

	"muster/model/testing/slow"
	"muster/sim/internal/wasm"
)

// calling returns a program in which _start calls fb, which calls fc, which runs some code. fb has a frame.
func calling(instructions ...any) *program {
	p := &program{}
	p.add(startType, code(0, i32(0), wasm.Call, 2, wasm.Drop, wasm.End))
	p.add(goType, code(0, i32(0), wasm.Call, 3, wasm.LocalGet, 0, wasm.I32Add, wasm.End))
	p.add(goType, code(0, code(instructions...), i32(0), wasm.End))
	return p
}

func TestTraps(t *testing.T) {
	interpreter := newReference(t, wazero.NewRuntimeConfigInterpreter())
	const end = wasm.PageSize
	for name, test := range map[string]struct {
		code []byte
		trap trapKind
	}{
		"unreachable":          {code(wasm.Unreachable), unreachable},
		"a load after the end": {code(i32(end-7), withOffset(wasm.I64Load, 0), wasm.Drop), outOfBounds},
		"the last address": {
			code(i32(-1), i64(0), wasm.I64Store, 0, "\xff\xff\xff\xff\x0f"), outOfBounds},
		"just below the memory": {code(i32(-8), i64(0), withOffset(wasm.I64Store, 0)), outOfBounds},
		"a stack pointer below the memory": {
			code(i32(-8), wasm.GlobalSet, 0, wasm.GlobalGet, 0, i64(0), withOffset(wasm.I64Store, 0)), outOfBounds},
		"a copy to the end":   {code(i32(end-9), i32(0), i32(10), wasm.Bulk, wasm.BulkCopy, 0, 0), outOfBounds},
		"a copy from the end": {code(i32(0), i32(end+1), i32(0), wasm.Bulk, wasm.BulkCopy, 0, 0), outOfBounds},
		"a fill that wraps":   {code(i32(8), i32(0), i32(-1), wasm.Bulk, wasm.BulkFill, 0), outOfBounds},
		"a null element":      {code(i32(0), i32(0), wasm.CallIndirect, goType, 0, wasm.Drop), invalidTableAccess},
		"beyond the table":    {code(i32(0), i32(4), wasm.CallIndirect, goType, 0, wasm.Drop), invalidTableAccess},
		"another type":        {code(i32(5), i32(1), wasm.CallIndirect, goType, 0, wasm.Drop), typeMismatch},
	} {
		t.Run(name, func(t *testing.T) {
			p := calling(test.code)
			interpreter.agree(t, p, name)
			_, err := execute(t, load(t, p.encode()))
			require.Equal(t, &Error{Err: test.trap, Stack: []string{"fc", "fb"}}, err)
		})
	}
}

func TestEndlessRecursion(t *testing.T) {
	_, err := execute(t, load(t, calling(i32(0), wasm.Call, 2, wasm.Drop).encode()))
	require.EqualError(t, err, "stack overflow")
	require.IsType(t, &Error{}, err)
}

// What the callee has left in a register, or the host on the stack, must not show.
func TestLocalsAreZeroAfterACallThatCanUnwind(t *testing.T) {
	const locals = 20
	setAll, storeAll := []byte{}, []byte{}
	for i := range locals {
		setAll = code(setAll, i64(-1), wasm.LocalSet, 2+i)
		storeAll = code(storeAll, i32(0), wasm.LocalGet, 2+i, storeOf(wasm.I64, 8*i))
	}
	declare := code(2, 1, wasm.I32, locals, wasm.I64, copyStackPointer)
	p := &program{}
	p.add(startType, code(0, i32(0), wasm.Call, 2, wasm.Drop, wasm.End))
	p.add(goType, code(declare, wasm.Block, wasm.NoType, setAll, i32(0), wasm.Call, 3, copyStackPointer, wasm.BrIf, 0,
		storeAll, i32(0), wasm.Return, wasm.End, returnUnwinding))
	p.add(goType, code(declare, setAll, storeAll, i32(0), wasm.End))
	memory, err := execute(t, load(t, p.encode()))
	require.NoError(t, err)
	require.Equal(t, make([]byte, 8*locals), memory[:8*locals])
}

func TestGoKeepsItsOwnFaults(t *testing.T) {
	_, err := execute(t, load(t, calling(i32(-1), withOffset(wasm.I32Load, 0), wasm.Drop).encode()))
	require.ErrorIs(t, err, outOfBounds)
	require.PanicsWithError(t, "runtime error: invalid memory address or nil pointer dereference", func() {
		runtime.KeepAlive(*nowhere)
	})
}

var nowhere *int

func TestInvalidFunctionsAreNotRun(t *testing.T) {
	for message, instructions := range map[string][]byte{
		"an operand has type 0x7e, expected 0x7f": code(i64(-1), withOffset(wasm.I32Load, 0), wasm.Drop),
		"an operand is missing":                   code(i32(1), wasm.Block, wasm.NoType, wasm.Drop, wasm.End),
		"there is no local 1":                     code(wasm.LocalGet, 1, wasm.Drop),
		"there is no global 3":                    code(i64(0), wasm.GlobalSet, 3),
		"there is no label 1":                     code(wasm.Br, 1),
		"there is no function 3":                  code(wasm.Call, 4),
		"unsupported instruction 0x06":            code(0x06),
		"an indirect call is not of a Go":         code(i32(1), wasm.CallIndirect, startType, 0),
	} {
		_, err := execute(t, load(t, calling(instructions).encode()))
		require.ErrorContains(t, err, "translating function 2 (fc) to machine code: "+message)
		require.IsType(t, &Failure{}, err)
	}
}

// Calls are patched while other threads run them.
func TestInstancesShareCode(t *testing.T) {
	for seed := range uint64(100) {
		module := randomProgram(seed).encode()
		alone, shared := load(t, module), load(t, module)
		expected := outcomeOf(execute(t, alone))
		var got [4]outcome
		var group sync.WaitGroup
		for i := range got {
			group.Go(func() { got[i] = outcomeOf(execute(t, shared)) })
		}
		group.Wait()
		require.Equal(t, [...]outcome{expected, expected, expected, expected}, got)
		alone.unload()
		shared.unload()
	}
}

// translateDamaged loads and translates whatever it can. It must not panic.
func translateDamaged(t *testing.T, module []byte) (translated int) {
	if err := Supported(); err != nil {
		t.Skipf("run this on a computer that can translate code: %v", err)
	}
	parsed, err := wasm.Parse(module)
	if err != nil {
		return 0
	}
	m, err := Load(parsed, resolveMix)
	if err != nil {
		return 0
	}
	defer m.unload()
	for i := range m.functions {
		if _, err := m.current.entry(i, fresh, 0); err == nil {
			translated++
		}
	}
	return translated
}

func TestDamagedModules(t *testing.T) {
	slow.Test(t, "it tries many generated cases")
	translated := 0
	for seed := range uint64(60) {
		module, random := randomProgram(seed).encode(), rand.New(rand.NewPCG(seed, 1))
		for range 25 {
			damaged := slices.Clone(module)
			for range 1 + random.IntN(8) {
				damaged[random.IntN(len(damaged))] = damaged[random.IntN(len(damaged))]
			}
			translated += translateDamaged(t, damaged)
		}
	}
	require.Greater(t, translated, 1000)
}

func FuzzTranslate(f *testing.F) {
	f.Add(calling(wasm.Nop).encode())
	f.Add(randomProgram(1).encode())
	f.Fuzz(func(t *testing.T, module []byte) { translateDamaged(t, module) })
}
