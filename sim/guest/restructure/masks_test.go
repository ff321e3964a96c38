package restructure

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"

	"muster/sim/internal/wasm"
)

// TestMaskedComparisons compares the engine's machine code for branches on x&y and 0 with the interpreter.
func TestMaskedComparisons(t *testing.T) {
	const signed = 0xac // i64.extend_i32_s
	reference, engine := interpreter(t), wazero.NewRuntime(t.Context())
	defer engine.Close(t.Context())
	for _, width := range []struct {
		first, last  byte
		masked, zero []byte
	}{
		{wasm.I32Eq, wasm.I32GeU, []byte{wasm.LocalGet, 0, wasm.I32Const, 0x7e, wasm.I32And}, []byte{wasm.I32Const, 0}},
		{wasm.I64Eq, wasm.I64GeU, []byte{wasm.LocalGet, 0, signed, wasm.I64Const, 0x7e, wasm.I64And},
			[]byte{wasm.I64Const, 0}},
	} {
		for comparison := width.first; comparison <= width.last; comparison++ {
			branch := []byte{comparison, wasm.If, wasm.NoType, wasm.I32Const, 1, wasm.Return, wasm.End, wasm.I32Const,
				0}
			for _, body := range [][]byte{
				straight(slices.Concat(width.zero, width.masked, branch)...),
				straight(slices.Concat(width.masked, width.zero, branch)...),
			} {
				changed, _, err := Module(assemble(version, body))
				require.NoError(t, err)
				m, err := wasm.Parse(changed)
				require.NoError(t, err)
				for _, n := range []uint32{1, 2, 0x80000000} {
					want, _ := runOnce(t, reference, body, n)
					got, _ := runOnce(t, engine, m.Bodies[0], n)
					require.Equal(t, want, got, "% x with %#x", body, n)
				}
			}
		}
	}
}
