//go:build linux && amd64

package jit

import (
	gocontext "context"
	"encoding/binary"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"

	"muster/sim/internal/wasm"
)

// The types of a program's functions.
const (
	startType  = 0 // func()
	goType     = 1 // func(i32) i32
	helperType = 2 // func(i64, i64) i64
)

// program is a module like those of Go's linker. Function 0 is the import host.mix, and function 1 is _start. The table
// has a null entry, and then each function at its index.
type program struct {
	types  []byte
	bodies [][]byte
}

func (p *program) add(typ byte, body []byte) {
	p.types, p.bodies = append(p.types, typ), append(p.bodies, body)
}

// code joins opcodes and pieces of code.
func code(parts ...any) (out []byte) {
	for _, part := range parts {
		switch part := part.(type) {
		case int:
			out = append(out, byte(part))
		case byte:
			out = append(out, part)
		case string:
			out = append(out, part...)
		default:
			out = append(out, part.([]byte)...)
		}
	}
	return out
}

func i32(n int) []byte { return wasm.AppendSigned([]byte{wasm.I32Const}, int64(int32(n))) }

func i64(n int64) []byte { return wasm.AppendSigned([]byte{wasm.I64Const}, n) }

// constantOf returns the instruction for a number of any type, given its bits.
func constantOf(typ byte, bits uint64) []byte {
	switch typ {
	case wasm.I32:
		return i32(int(bits))
	case wasm.I64:
		return i64(int64(bits))
	case wasm.F32:
		return binary.LittleEndian.AppendUint32([]byte{wasm.F32Const}, uint32(bits))
	}
	return binary.LittleEndian.AppendUint64([]byte{wasm.F64Const}, bits)
}

func withOffset(op byte, offset int) []byte { return wasm.AppendU32([]byte{op, 0}, offset) }

func vector(elements ...[]byte) []byte {
	return append(wasm.AppendU32(nil, len(elements)), slices.Concat(elements...)...)
}

func (p *program) encode() []byte {
	var types, bodies, elements, names [][]byte
	for i, body := range p.bodies {
		types, bodies = append(types, []byte{p.types[i]}), append(bodies, wasm.AppendSized(nil, body))
		elements = append(elements, wasm.AppendU32(nil, i+1))
		names = append(names, code(elements[i], 2, "f", 'a'+byte(i%26)))
	}
	global := func(typ byte, value uint64) []byte { return code(typ, 1, constantOf(typ, value), wasm.End) }
	m := wasm.Module{Sections: []wasm.Section{
		{ID: wasm.TypeSection, Data: code(3, "\x60\x00\x00", "\x60\x01\x7f\x01\x7f", "\x60\x02\x7e\x7e\x01\x7e")},
		{ID: wasm.ImportSection, Data: code(1, "\x04host\x03mix", 0, helperType)},
		{ID: wasm.FunctionSection, Data: vector(types...)},
		{ID: wasm.TableSection, Data: wasm.AppendU32(code(1, 0x70, 0), len(p.bodies)+1)},
		{ID: wasm.MemorySection, Data: code(1, 1, 1, maxPages)},
		{ID: wasm.GlobalSection, Data: vector(global(wasm.I32, 0x8000), global(wasm.I64, 7), global(wasm.I32, 9))},
		{ID: wasm.ExportSection, Data: code(1, "\x06_start", wasm.FunctionKind, 1)},
		{ID: wasm.ElementSection, Data: code(1, 0, i32(1), wasm.End, vector(elements...))},
		{ID: wasm.CodeSection, Data: vector(bodies...)},
		{ID: wasm.CustomSection, Data: wasm.AppendSized(code("\x04name", 1), vector(names...))},
		{ID: wasm.CustomSection, Data: code("\x09producers", 1, "\x08language", 1, "\x02Go\x06go1.26")},
	}}
	return m.Encode()
}

const maxPages = 3

func mix(a, b uint64) uint64 { return a*31 ^ b }

// outcome is what a program leaves behind.
type outcome struct {
	trap   string
	memory []byte
}

func fill(memory []byte) {
	for i := range memory[:wasm.PageSize/8] {
		binary.LittleEndian.PutUint64(memory[8*i:], uint64(i+1)*0x9e3779b97f4a7c15)
	}
}

func load(t testing.TB, module []byte) *Module {
	if err := Supported(); err != nil {
		t.Skipf("run this on a computer that can translate code: %v", err)
	}
	parsed, err := wasm.Parse(module)
	require.NoError(t, err)
	m, err := Load(parsed, resolveMix)
	require.NoError(t, err)
	return m
}

func resolveMix(string, string, wasm.Signature) Import {
	return func(_ any, stack []uint64) { stack[0] = mix(stack[0], stack[1]) }
}

// execute runs a new instance, and returns its memory.
func execute(t testing.TB, m *Module) ([]byte, error) { return repeat(t, m, 1) }

// repeat is like execute, with several runs.
func repeat(t testing.TB, m *Module, runs int) ([]byte, error) {
	space, err := reserve(Below + Reach)
	require.NoError(t, err)
	defer release(space)
	var memory []byte
	i, err := m.Instantiate(space, func(size uint64) bool {
		if size > maxPages*wasm.PageSize {
			return false
		}
		memory = space[Below:][:size]
		return allowData(memory) == nil
	}, nil)
	require.NoError(t, err)
	require.True(t, i.Grow(1))
	fill(memory)
	for ; runs > 0 && err == nil; runs-- {
		err = i.Run()
	}
	return slices.Clone(memory), err
}

func outcomeOf(memory []byte, err error) outcome {
	if err == nil {
		return outcome{memory: slices.Clone(memory)}
	}
	trap, _, _ := strings.Cut(err.Error(), "\n")
	return outcome{trap, slices.Clone(memory)}
}

// reference runs programs on wazero.
type reference struct{ wazero.Runtime }

func newReference(t testing.TB, config wazero.RuntimeConfig) reference {
	r := wazero.NewRuntimeWithConfig(t.Context(), config)
	t.Cleanup(func() { require.NoError(t, r.Close(gocontext.Background())) })
	_, err := r.NewHostModuleBuilder("host").NewFunctionBuilder().WithFunc(mix).Export("mix").Instantiate(t.Context())
	require.NoError(t, err)
	return reference{r}
}

func (r reference) run(t testing.TB, module []byte) outcome {
	instance, err := r.InstantiateWithConfig(t.Context(), module, wazero.NewModuleConfig().WithStartFunctions())
	require.NoError(t, err)
	defer instance.Close(t.Context())
	memory := func() []byte {
		all, _ := instance.Memory().Read(0, instance.Memory().Size())
		return all
	}
	fill(memory())
	_, err = instance.ExportedFunction("_start").Call(t.Context())
	return outcomeOf(memory(), err)
}

// agree fails unless a program does the same here as on wazero. It returns what that is.
func (r reference) agree(t testing.TB, p *program, about string) outcome {
	t.Helper()
	module := p.encode()
	expected := r.run(t, module)
	m := load(t, module)
	defer m.unload()
	expected.require(t, outcomeOf(execute(t, m)), about)
	return expected
}

// require fails unless another outcome is the same.
func (expected outcome) require(t testing.TB, got outcome, about string) {
	t.Helper()
	require.Equal(t, expected.trap, got.trap, about)
	require.Equal(t, len(expected.memory), len(got.memory), about)
	for at := 0; at < len(got.memory); at += 8 {
		if e, g := expected.memory[at:at+8], got.memory[at:at+8]; string(e) != string(g) {
			t.Fatalf("%s: the word at %d is %#x, expected %#x", about, at,
				binary.LittleEndian.Uint64(g), binary.LittleEndian.Uint64(e))
		}
	}
}

// unload frees the code at once, because tests load thousands of modules.
func (m *Module) unload() {
	m.current.cleanup.Stop()
	m.current.code.free()
}
