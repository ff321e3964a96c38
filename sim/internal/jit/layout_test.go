//go:build linux && amd64

package jit

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"

	"muster/sim/internal/wasm"
)

func (m *Module) relayout(t testing.TB, l layout) {
	next, err := m.newTranslation(l)
	require.NoError(t, err)
	m.unload()
	m.current = next
}

// Threads lose increments, and later runs take other paths, so a layout must be right for any counts.
func TestLayoutsChangeNoResult(t *testing.T) {
	interpreter := newReference(t, wazero.NewRuntimeConfigInterpreter())
	for seed := range uint64(*programs / 4) {
		module, random := randomProgram(seed).encode(), rand.New(rand.NewPCG(seed, 1))
		expected, m := interpreter.run(t, module), load(t, module)
		_, trap := execute(t, m)
		first := m.current.functions
		for round, l := range []layout{counting, measured, measured, measured} {
			about := fmt.Sprintf("seed %d, round %d", seed, round)
			m.relayout(t, l)
			memory, err := execute(t, m)
			expected.require(t, outcomeOf(memory, err), about)
			require.Equal(t, trap, err, "%s: a trap names the same functions", about)
			for index, f := range m.functions {
				require.Equal(t, first[index].frame, m.current.functions[index].frame, about)
				for edge := range f.taken {
					if l == measured {
						f.taken[edge] = random.Uint64N(1 << random.IntN(12))
					}
				}
			}
		}
		m.unload()
	}
}

// tallying returns a program whose runs count themselves in word 0. A table then chooses the word from 1 to 3 that
// counts the run too. A fourth case is long, and never chosen.
func tallying() []byte {
	count := func(word int) []byte {
		return code(i32(0), i32(0), withOffset(wasm.I64Load, 8*word), i64(1), wasm.I64Add, storeOf(wasm.I64, 8*word))
	}
	open, end := code(wasm.Block, wasm.NoType), code(wasm.Return, wasm.End)
	body := code(0, count(0), open, open, open, open, i32(0), withOffset(wasm.I32Load, 0), i32(14), wasm.I32And,
		wasm.BrTable, 5, 0, 3, 1, 1, 1, 2, wasm.End, count(1), end, count(2), end, count(3), end)
	for range 100 {
		body = code(body, count(4))
	}
	p := &program{}
	p.add(startType, code(body, wasm.End))
	return p.encode()
}

func TestALongRunGetsAMeasuredLayout(t *testing.T) {
	const instances, runs = 4, firstMeasurement * runsPerTurn
	m, before := load(t, tallying()), make([]byte, wasm.PageSize)
	fill(before)
	run := func(m *Module) {
		memory, err := repeat(t, m, runs)
		assert.NoError(t, err)
		for word, eighths := range []uint64{8, 1, 2, 5, 0} {
			counted := binary.LittleEndian.Uint64(memory[8*word:]) - binary.LittleEndian.Uint64(before[8*word:])
			assert.Equal(t, eighths*runs/8, counted, "word %d", word)
		}
	}
	var group sync.WaitGroup
	for range instances {
		group.Go(func() { run(m) })
	}
	group.Wait()
	require.Equal(t, measured, m.current.layout)
	require.Nil(t, m.counting)
	spans := m.current.functions[m.start].spans
	hot, cold := spans[0].end-spans[0].begin, spans[1].end-spans[1].begin
	require.Greater(t, hot, 3*cold/100, "the three cases that run are hot")
	require.Less(t, hot, cold/10, "the fourth is not")

	restored := load(t, tallying())
	require.NoError(t, restored.Restore(m.Save()))
	for range instances {
		run(restored)
	}
	require.Equal(t, m.current.functions, restored.current.functions)
	require.Nil(t, restored.functions[m.start].taken, "a run of the same length does not measure again")
}

func TestAnUnfinishedMeasurementIsNotRepeated(t *testing.T) {
	var saved []byte
	for _, measures := range []bool{true, false} {
		m := load(t, tallying())
		if saved != nil {
			require.NoError(t, m.Restore(saved))
		}
		for _, turns := range []int{1, firstMeasurement * 3 / 2} {
			_, err := repeat(t, m, turns*runsPerTurn)
			require.NoError(t, err)
			saved = m.Save()
		}
		require.Equal(t, measures, m.counting != nil)
	}
}
