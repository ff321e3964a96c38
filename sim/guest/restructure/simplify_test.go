package restructure

import (
	"context"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"

	"muster/sim/internal/wasm"
)

// straight is the body of a function with a local of 64 bits and some instructions, which leave a number on the stack.
func straight(instructions ...byte) []byte {
	return append(append([]byte{1, 1, 0x7e}, instructions...), wasm.End)
}

// runOnce runs a function on a memory that holds random bytes, and returns its result and what is in the memory then.
func runOnce(t testing.TB, runtime wazero.Runtime, body []byte, argument uint32) (uint64, string) {
	ctx := context.Background()
	module, err := runtime.InstantiateWithConfig(ctx, assemble(version, body), wazero.NewModuleConfig().WithName(""))
	require.NoError(t, err)
	defer module.Close(ctx)
	source := rand.New(rand.NewPCG(3, 4))
	content, ok := module.Memory().Read(0, 4096)
	require.True(t, ok)
	for i := range content {
		content[i] = byte(source.Uint32())
	}
	results, err := module.ExportedFunction("f").Call(ctx, api.EncodeU32(argument))
	require.NoError(t, err)
	return results[0], string(content)
}

func decodeBody(body []byte) (code, error) { return decodeBodyInto(nil, body) }

// simplify returns a simplified body, or the same if it is malformed.
func simplify(body []byte) []byte {
	var r rewriter
	if r.set(body); r.err == nil {
		r.simplify()
	}
	return r.body
}

// requireSimpler simplifies a function and runs it both ways.
func requireSimpler(t testing.TB, runtime wazero.Runtime, body []byte, argument uint32) {
	simpler := simplify(body)
	require.NotEqual(t, body, simpler)
	want, wantMemory := runOnce(t, runtime, body, argument)
	got, gotMemory := runOnce(t, runtime, simpler, argument)
	require.Equal(t, want, got)
	require.Equal(t, []byte(wantMemory), []byte(gotMemory))
}

func TestCopyAndFillAreSpeltOut(t *testing.T) {
	runtime := interpreter(t)
	number := func(n int) []byte { return wasm.AppendSigned([]byte{wasm.I32Const}, int64(n)) }
	for size := 1; size <= maxSpeltOut; size++ {
		fill := append(append(append(number(1000), number(0)...), number(size)...), wasm.Bulk, wasm.BulkFill, 0,
			wasm.I32Const, 0)
		requireSimpler(t, runtime, straight(fill...), 0)
		copied := append(append(append(number(1000), number(2001)...), number(size)...),
			wasm.Bulk, wasm.BulkCopy, 0, 0, wasm.I32Const, 0)
		requireSimpler(t, runtime, straight(copied...), 0)
	}
	itself := append(append(append(number(1000), number(1000)...), number(77)...),
		wasm.Bulk, wasm.BulkCopy, 0, 0, wasm.I32Const, 0)
	requireSimpler(t, runtime, straight(itself...), 0)
	for name, left := range map[string][]byte{
		"large": append(append(append(number(0), number(0)...), number(maxSpeltOut+1)...),
			wasm.Bulk, wasm.BulkFill, 0, wasm.I32Const, 0),
		"not with zeros": append(append(append(number(0), number(1)...), number(8)...),
			wasm.Bulk, wasm.BulkFill, 0, wasm.I32Const, 0),
		"of a size unknown": append(append(number(0), number(0)...),
			wasm.LocalGet, 0, wasm.Bulk, wasm.BulkFill, 0, wasm.I32Const, 0),
		"a copy of the same": append(append(number(0), number(8)...),
			wasm.LocalGet, 0, wasm.Bulk, wasm.BulkCopy, 0, 0, wasm.I32Const, 0),
	} {
		require.Equal(t, straight(left...), simplify(straight(left...)), name)
	}
}

func TestSimplerArithmetic(t *testing.T) {
	runtime := interpreter(t)
	numbers := []uint32{0, 1, 2, 7, 8, 0x7fffffff, 0x80000000, 0xfffffff8, 0xffffffff}
	for _, n := range numbers {
		requireSimpler(t, runtime,
			straight(wasm.LocalGet, 0, wasm.I64ExtendI32U, wasm.I64Const, 24, wasm.I64Add, wasm.I32WrapI64), n)
		requireSimpler(t, runtime,
			straight(append(wasm.AppendSigned([]byte{wasm.LocalGet, 0, wasm.I64ExtendI32U, wasm.I64Const}, -1<<40-9),
				wasm.I64Add, wasm.I32WrapI64)...), n)
		requireSimpler(t, runtime, straight(wasm.LocalGet, 0, wasm.I64ExtendI32U, wasm.I32WrapI64), n)
		requireSimpler(t, runtime, straight(wasm.LocalGet, 0, wasm.I64ExtendI32U, wasm.I64Eqz, wasm.I32Eqz), n)
		for _, m := range numbers {
			for opcode := byte(wasm.I32Eq); opcode <= wasm.I32GeU; opcode++ {
				requireSimpler(t, runtime,
					straight(append(wasm.AppendSigned([]byte{wasm.LocalGet, 0, wasm.I32Const}, int64(int32(m))),
						opcode, wasm.I32Eqz)...), n)
			}
			for opcode := byte(wasm.I64Eq); opcode <= wasm.I64GeU; opcode++ {
				const signed = 0xac // i64.extend_i32_s
				requireSimpler(t, runtime,
					straight(append(wasm.AppendSigned([]byte{wasm.LocalGet, 0, signed, wasm.I64Const}, int64(int32(m))),
						opcode, wasm.I32Eqz)...), n)
			}
		}
	}
	for _, float := range []byte{0x5b, 0x66} { // of which a comparison and its opposite can both be false
		require.Zero(t, opposite(float))
	}
}

// FuzzSimplify: whatever a body looks like, it stays one that can be read.
func FuzzSimplify(f *testing.F) {
	f.Add(
		straight(wasm.I32Const, 8, wasm.I32Const, 0, wasm.I32Const, 40, wasm.Bulk, wasm.BulkFill, 0, wasm.I32Const, 0))
	f.Add(straight(wasm.LocalGet, 0, wasm.I64ExtendI32U, wasm.I64Eqz, wasm.I32Eqz))
	f.Fuzz(func(t *testing.T, body []byte) {
		if _, err := decodeBody(body); err != nil {
			require.Equal(t, body, simplify(body))
			return
		}
		_, err := decodeBody(simplify(body))
		require.NoError(t, err)
	})
}

// TestNilPointer: after runtime.sigpanic a function never resumes at that call, so it needs no entry point there.
func TestNilPointer(t *testing.T) {
	s := &sketch{pieces: make([][]byte, 2), entries: []int{0, 1}, loops: true, unwinds: true}
	s.pieces[0] = append([]byte{
		wasm.I32Const, 0, wasm.I32Load, 2, 0, wasm.I32Eqz, wasm.If, wasm.NoType, wasm.I32Const, 0,
		wasm.Call, 1, wasm.GlobalGet, 0, wasm.LocalSet, 1, wasm.BrIf, 3, wasm.End,
	},
		s.jumpTo(1, 0, 0)...)
	s.pieces[1] = []byte{wasm.I32Const, 4, wasm.I32Const, 1, wasm.I32Store, 2, 0, wasm.I32Const, 0, wasm.Return}
	sigpanic := func(result byte) []byte { return []byte{0, wasm.I32Const, result, wasm.End} }
	runtime := interpreter(t)
	for _, test := range []struct {
		name    string
		seed    uint32
		result  byte
		resumes bool
		traps   bool
	}{
		{"no nil pointer", 1, 1, false, false},
		{"a nil pointer", 0, 1, true, false},
		{"a sigpanic that comes back", 0, 0, false, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			structured, stats, err := Module(assemble(version, s.body(), sigpanic(test.result)))
			require.NoError(t, err)
			require.Equal(t, 1, stats.Structured)
			seen := runModule(t, runtime, structured, 0, test.seed)
			require.Equal(t, test.traps, seen.trapped)
			require.Equal(t, test.resumes, len(seen.resumed) > 0)
		})
	}
}
