//go:build linux && amd64

package jit

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/guest"
	"muster/sim/internal/wasm"
)

func realModule(t testing.TB) []byte {
	built, err := guest.Build(t.Context(), guest.Options{Package: "../../testdata/raft", Cache: "../../../build/guests"})
	require.NoError(t, err)
	module, err := built.Read()
	require.NoError(t, err)
	return module
}

func translateAll(t testing.TB, m *Module) {
	for i := range m.functions {
		if _, err := m.entry(i, fresh); err != nil {
			t.Fatal(err)
		}
	}
}

// TestAllFunctionsTranslate covers the functions that no run calls.
func TestAllFunctionsTranslate(t *testing.T) {
	m := load(t, realModule(t))
	translateAll(t, m)
	require.Greater(t, len(m.spans[0]), 5000)
	require.Less(t, m.code.cold.used, 3*m.code.hot.used, "most ordinary code is recognized as hot")
}

func BenchmarkTranslate(b *testing.B) {
	module := realModule(b)
	parsed, err := wasm.Parse(module)
	require.NoError(b, err)
	b.SetBytes(int64(len(parsed.Section(wasm.CodeSection).Data)))
	for b.Loop() {
		m := load(b, module)
		translateAll(b, m)
		b.ReportMetric(float64(m.code.hot.used), "hot-bytes")
		b.ReportMetric(float64(m.code.cold.used), "cold-bytes")
		m.unload()
	}
}
