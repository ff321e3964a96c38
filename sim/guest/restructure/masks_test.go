package restructure

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"

	"muster/sim/internal/wasm"
)

// TestMaskedComparisons checks guardMasks. It branches on each comparison of x&-2 with 0, in both orders and widths,
// and requires the engine's machine code for the restructured function to agree with the interpreter.
func TestMaskedComparisons(t *testing.T) {
	const (
		extendTo64 = 0xac // i64.extend_i32_s
		minusTwo   = 0x7e // in LEB128
	)
	returnIfTrue := []byte{wasm.If, wasm.NoType, wasm.I32Const, 1, wasm.Return, wasm.End, wasm.I32Const, 0}
	reference, engine := interpreter(t), wazero.NewRuntime(t.Context())
	defer engine.Close(t.Context())
	for _, width := range []struct {
		// The opcodes of a width's comparisons are consecutive.
		firstComparison, lastComparison byte
		pushMasked, pushZero            []byte
	}{
		{wasm.I32Eq, wasm.I32GeU, []byte{wasm.LocalGet, 0, wasm.I32Const, minusTwo, wasm.I32And},
			[]byte{wasm.I32Const, 0}},
		{wasm.I64Eq, wasm.I64GeU, []byte{wasm.LocalGet, 0, extendTo64, wasm.I64Const, minusTwo, wasm.I64And},
			[]byte{wasm.I64Const, 0}},
	} {
		for comparison := width.firstComparison; comparison <= width.lastComparison; comparison++ {
			for _, body := range [][]byte{
				straight(slices.Concat(width.pushZero, width.pushMasked, []byte{comparison}, returnIfTrue)...),
				straight(slices.Concat(width.pushMasked, width.pushZero, []byte{comparison}, returnIfTrue)...),
			} {
				changed, _, err := Module(assemble(version, body))
				require.NoError(t, err)
				m, err := wasm.Parse(changed)
				require.NoError(t, err)
				for _, x := range []uint32{1, 2, 0x80000000} { // x&-2 is zero, positive and negative
					want, _ := runOnce(t, reference, body, x)
					got, _ := runOnce(t, engine, m.Bodies[0], x)
					require.Equal(t, want, got, "% x with %#x", body, x)
				}
			}
		}
	}
}
