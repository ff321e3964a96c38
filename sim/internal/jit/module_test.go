//go:build linux && amd64

package jit

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/guest"
	"muster/sim/guest/restructure"
	"muster/sim/internal/wasm"
)

func realModule(t testing.TB) []byte {
	built, err := guest.Build(t.Context(),
		guest.Options{Package: "../../testdata/raft", Cache: "../../../build/guests"})
	require.NoError(t, err)
	module, err := built.Read()
	require.NoError(t, err)
	finisher, err := restructure.NewFinisher(module)
	require.NoError(t, err)
	return finisher.Module()
}

func translateAll(t testing.TB, m *Module) {
	for i := range m.functions {
		if _, err := m.current.entry(i, fresh, 0); err != nil {
			t.Fatal(err)
		}
	}
}

// TestAllFunctionsTranslate covers the functions that no run calls.
func TestAllFunctionsTranslate(t *testing.T) {
	m := load(t, realModule(t))
	translateAll(t, m)
	require.Greater(t, len(m.current.order), 5000)
	require.Less(t, m.current.code.cold.used, 3*m.current.code.hot.used, "most ordinary code is recognized as hot")
}

func TestSavedCodeRunsElsewhere(t *testing.T) {
	for seed := range uint64(50) {
		module := randomProgram(seed).encode()
		first, second := load(t, module), load(t, module)
		require.Nil(t, first.Save())
		_, err := first.current.entry(first.start, fresh, 0)
		require.NoError(t, err)
		partly := first.Save() // with calls that are not patched
		expected := outcomeOf(execute(t, first))
		whole := first.Save()
		require.Nil(t, first.Save(), "nothing is new")

		otherCode := slices.Clone(partly)
		otherCode[len(otherCode)-9]++
		for _, damaged := range [][]byte{nil, partly[:len(partly)-1], otherCode} {
			require.ErrorIs(t, second.Restore(damaged), errDamaged)
		}
		require.NoError(t, second.Restore(partly))
		require.Equal(t, expected, outcomeOf(execute(t, second)))
		first.unload()
		second.unload()

		if whole != nil {
			third := load(t, module)
			require.NoError(t, third.Restore(whole))
			clear(third.functions[third.start].body)
			require.Equal(t, expected, outcomeOf(execute(t, third)))
			require.Nil(t, third.Save(), "nothing was translated")
			third.unload()
		}
	}
}

func BenchmarkTranslate(b *testing.B) {
	module := realModule(b)
	parsed, err := wasm.Parse(module)
	require.NoError(b, err)
	b.SetBytes(int64(len(parsed.Section(wasm.CodeSection).Data)))
	for b.Loop() {
		m := load(b, module)
		translateAll(b, m)
		b.ReportMetric(float64(m.current.code.hot.used), "hot-bytes")
		b.ReportMetric(float64(m.current.code.cold.used), "cold-bytes")
		m.unload()
	}
}
