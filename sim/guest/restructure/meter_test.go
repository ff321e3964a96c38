package restructure

import (
	"context"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"

	"muster/sim/internal/wasm"
)

// run runs f of a metered module with the given work budget and number of iterations. It returns the remaining work
// and whether f trapped.
func run(t *testing.T, content []byte, left int64, turns uint32) (int64, bool) {
	ctx := context.Background()
	module, err := interpreter(t).InstantiateWithConfig(ctx, content, wazero.NewModuleConfig().WithName(""))
	require.NoError(t, err)
	defer module.Close(ctx)
	at := uint32(module.ExportedGlobal(MeterExport).Get())
	require.True(t, module.Memory().WriteUint64Le(at, uint64(left)))
	require.True(t, module.Memory().WriteUint32Le(4, turns))
	_, err = module.ExportedFunction("f").Call(ctx, api.EncodeU32(0))
	after, _ := module.Memory().ReadUint64Le(at)
	return int64(after), err != nil
}

func TestMeterCountsTurns(t *testing.T) {
	compiled := assemble(version, countdown().body(), callee)
	structured, _, err := Module(compiled)
	require.NoError(t, err)
	metered, err := Meter(structured)
	require.NoError(t, err)
	const cost = 18 // instructions in a turn
	const perChunk = (chunk*unitInstructions + cost - 1) / cost
	for _, test := range []struct {
		left, after int64
		turns       uint32
		trapped     bool
	}{
		{left: 10_000, turns: 10, after: 10_000 - 10*cost/unitInstructions},
		{left: 10_000, turns: perChunk, after: 10_000 - chunk},
		{left: 10_000, turns: 3 * perChunk, after: 10_000 - 3*chunk},
		{left: 3 * chunk, turns: 3 * perChunk, after: 0},
		{left: 3*chunk - 1, turns: 3 * perChunk, after: -1, trapped: true},
		{left: 1000, turns: 0, after: 1000},
		{left: 99 * chunk, turns: 1 << 31, after: -chunk, trapped: true},
	} {
		after, trapped := run(t, metered, test.left, test.turns)
		require.Equal(t, test.after, after, "%+v", test)
		require.Equal(t, test.trapped, trapped, "%+v", test)
	}

	asCompiled, err := Meter(compiled)
	require.NoError(t, err)
	_, trapped := run(t, asCompiled, 100_000, 1<<31)
	require.True(t, trapped, "a function need not be restructured to be metered")
}

// TestMeterLeavesTheRest: a metered module does what it did before.
func TestMeterLeavesTheRest(t *testing.T) {
	runtime := interpreter(t)
	for seed := range byte(40) {
		data := make([]byte, 200)
		for i := range data {
			data[i] = seed*31 + byte(i*i)*seed
		}
		function := draw(&random{data})
		original := assemble(version, function.body(), callee)
		metered, err := Meter(original)
		require.NoError(t, err)
		require.Equal(t, runModule(t, runtime, original, 0, uint32(seed)),
			runModule(t, runtime, metered, 0, uint32(seed)))
	}
}

func TestMeterRefuses(t *testing.T) {
	_, err := Meter([]byte("#!/bin/sh"))
	require.ErrorContains(t, err, "metering a WebAssembly module: missing the header of a version 1 WebAssembly module")
	_, err = Meter(assemble("go1.28", countdown().body(), callee))
	require.ErrorContains(t, err, "only go1.27 is supported")
}

func TestMeterChargesThePathTaken(t *testing.T) {
	const turns, long = 10_000, 50 // long is in units
	work := slices.Repeat([]byte{wasm.I32Const, 0, wasm.Drop}, long*unitInstructions/2)
	for name, around := range map[string]func(taken byte) (before, after []byte){
		"if": func(taken byte) (_, _ []byte) { return []byte{wasm.I32Const, taken, wasm.If, wasm.NoType}, nil },
		"else": func(taken byte) (_, _ []byte) {
			return []byte{wasm.I32Const, 1 - taken, wasm.If, wasm.NoType, wasm.Else}, nil
		},
		"before else": func(taken byte) (_, _ []byte) {
			return []byte{wasm.I32Const, taken, wasm.If, wasm.NoType}, []byte{wasm.Else}
		},
		"branch": func(taken byte) (_, _ []byte) {
			return []byte{wasm.Block, wasm.NoType, wasm.I32Const, 1 - taken, wasm.BrIf, 0}, nil
		},
		"table": func(taken byte) (_, _ []byte) {
			return []byte{wasm.Block, wasm.NoType, wasm.Block, wasm.NoType, wasm.I32Const, taken, wasm.BrTable, 1, 1, 0,
				wasm.End}, nil
		},
	} {
		for taken := range byte(2) {
			s := countdown()
			before, after := around(taken)
			s.pieces[1] = slices.Concat(before, work, after, []byte{wasm.End}, s.pieces[1])
			metered, err := Meter(assemble(version, s.body(), callee))
			require.NoError(t, err)
			left, _ := run(t, metered, 1e9, turns)
			require.InDelta(t, 1+long*taken, float64(1e9-left)/turns, 2, "%s, taken: %d", name, taken)
		}
	}
}
