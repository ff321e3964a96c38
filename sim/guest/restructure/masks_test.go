package restructure

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"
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
		{opI32Eq, opI32GeU, []byte{opLocalGet, 0, opI32Const, 0x7e, opI32And}, []byte{opI32Const, 0}},
		{opI64Eq, opI64GeU, []byte{opLocalGet, 0, signed, opI64Const, 0x7e, opI64And}, []byte{opI64Const, 0}},
	} {
		for comparison := width.first; comparison <= width.last; comparison++ {
			branch := []byte{comparison, opIf, typeEmpty, opI32Const, 1, opReturn, opEnd, opI32Const, 0}
			for _, body := range [][]byte{
				straight(slices.Concat(width.zero, width.masked, branch)...),
				straight(slices.Concat(width.masked, width.zero, branch)...),
			} {
				changed, _, err := Module(assemble(version, body))
				require.NoError(t, err)
				m, err := parse(changed)
				require.NoError(t, err)
				for _, n := range []uint32{1, 2, 0x80000000} {
					want, _ := runOnce(t, reference, body, n)
					got, _ := runOnce(t, engine, m.bodies[0], n)
					require.Equal(t, want, got, "% x with %#x", body, n)
				}
			}
		}
	}
}
