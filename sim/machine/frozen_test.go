package machine

import (
	"bytes"
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/guest"
	"muster/sim/internal/wasm"
)

// TestInstancesHoldNothingElse makes sure that a guest has no globals but the registers that Frozen knows, so that
// memory is all there is to keep of an instance.
func TestInstancesHoldNothingElse(t *testing.T) {
	built, err := guest.Build(context.Background(), guest.Options{
		Package: "../testdata/hello", Cache: "../../build/guests",
	})
	require.NoError(t, err)
	content, err := built.Read()
	require.NoError(t, err)
	module, err := wasm.Parse(content)
	require.NoError(t, err)
	require.NotNil(t, initialMemory(module))
	require.Nil(t, module.Section(wasm.StartSection))

	globals, err := module.Globals()
	require.NoError(t, err)
	i32, i64 := wasm.Global{Type: wasm.I32}, wasm.Global{Type: wasm.I64}
	// SP, CTXT, g, RET0 to RET3, PAUSE, and where work is counted.
	require.Equal(t, []wasm.Global{i32, i64, i64, i64, i64, i64, i64, i32, {Type: wasm.I32, Value: 4096}}, globals)
	constant := "\x7f\x00\x41\x80\x20\x0b"
	require.True(t, bytes.HasSuffix(module.Section(wasm.GlobalSection).Data, []byte(constant)), "the last is immutable")
}
