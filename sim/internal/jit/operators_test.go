//go:build linux && amd64

package jit

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"

	"muster/model/testing/slow"
	"muster/sim/internal/wasm"
)

// numeric is an instruction that only computes.
type numeric struct {
	code             []byte
	operands, result string
}

// numerics lists them all, after section 5.4.7 of the specification.
func numerics() (all []numeric) {
	const i, l, f, d = "\x7f", "\x7e", "\x7d", "\x7c"
	next := 0x45
	add := func(count int, operands, result string) {
		for range count {
			op := code(next)
			if next > wasm.I64Extend32S {
				op = code(wasm.Bulk, next-wasm.I64Extend32S-1)
			}
			all, next = append(all, numeric{op, operands, result}), next+1
		}
	}
	for _, group := range []struct {
		count            int
		operands, result string
	}{
		{1, i, i}, {10, i + i, i}, {1, l, i}, {10, l + l, i}, {6, f + f, i}, {6, d + d, i},
		{3, i, i}, {15, i + i, i}, {3, l, l}, {15, l + l, l}, {7, f, f}, {7, f + f, f}, {7, d, d}, {7, d + d, d},
		{1, l, i}, {2, f, i}, {2, d, i}, {2, i, l}, {2, f, l}, {2, d, l},
		{2, i, f}, {2, l, f}, {1, d, f}, {2, i, d}, {2, l, d}, {1, f, d},
		{1, f, i}, {1, d, l}, {1, i, f}, {1, l, d}, {2, i, i}, {3, l, l},
		{2, f, i}, {2, d, i}, {2, f, l}, {2, d, l},
	} {
		add(group.count, group.operands, group.result)
	}
	return all
}

var edgeIntegers = []uint64{
	0, 1, 2, 3, 8, 31, 32, 63, 64, 127, 128, 255, 0xffff, 1<<31 - 1, 1 << 31, 1<<32 - 1, 1 << 32, 1<<53 + 1, 1<<63 - 1,
	1 << 63, 1<<63 + 1<<39 + 1, 1<<64 - 1<<31, 1<<64 - 129, 1<<64 - 1, 0x123456789abcdef0,
}

// edges returns the bits of values at which operations change their behaviour.
func edges(typ byte) (all []uint64) {
	if typ == wasm.I32 || typ == wasm.I64 {
		return edgeIntegers
	}
	for _, x := range []float64{
		0, 0.5, 1, 1.5, 2.5, 1 << 31, 1<<31 + 1, 1 << 32, 1 << 63, 1 << 64, 1e-40, 5e-324, math.Inf(1), math.NaN(),
	} {
		for _, x := range []float64{x, -x} {
			if all = append(all, math.Float64bits(x)); typ == wasm.F32 {
				all[len(all)-1] = uint64(math.Float32bits(float32(x)))
			}
		}
	}
	return all
}

// storeOf returns the instruction that stores a value of a type.
func storeOf(typ byte, offset int) []byte { return withOffset(wasm.I32Store+wasm.I32-typ, offset) }

// TestOperators compares with wazero's compiler, down to the bits of each NaN that Go's compiler can produce.
func TestOperators(t *testing.T) {
	slow.Test(t, "it compiles thousands of programs; TestRandomPrograms tries a sample of the operands")
	compiler := newReference(t, wazero.NewRuntimeConfigCompiler())
	trapped := 0
	for _, n := range numerics() {
		typ, op := n.operands[0], n.code[0]
		var cases [][]byte
		for _, a := range edges(typ) {
			first := code(constantOf(typ, a), wasm.LocalSet, 0, i32(0), wasm.LocalGet, 0)
			if len(n.operands) == 1 {
				cases = append(cases, first)
				continue
			}
			for _, b := range edges(typ) {
				isNaN := func(x uint64) bool { return x>>51&0xfff == 0xfff || x>>22&0x1ff == 0x1ff }
				if op >= wasm.F32Abs && slices.Contains([]floatKind{minimum, maximum}, floatOperation(int(op)).kind) &&
					(isNaN(a) || isNaN(b)) {
					continue // any NaN is right, and Go does not use these
				}
				second := constantOf(typ, b)
				cases = append(cases, code(first, second), code(first, second, wasm.LocalTee, 1))
			}
		}
		run := func(cases ...[]byte) outcome {
			body := code(1, 2, typ)
			for i, operands := range cases {
				body = append(body, code(operands, n.code, storeOf(n.result[0], 8*i))...)
			}
			p := &program{}
			p.add(startType, code(body, wasm.End))
			return compiler.agree(t, p, fmt.Sprintf("opcode %x", n.code))
		}
		// A trap ends a program, so the cases after it need another.
		var split func(cases [][]byte)
		split = func(cases [][]byte) {
			switch {
			case run(cases...).trap == "":
			case len(cases) == 1:
				trapped++
			default:
				split(cases[:len(cases)/2])
				split(cases[len(cases)/2:])
			}
		}
		split(cases)
	}
	require.Greater(t, trapped, 500)
}

func TestBulkMemory(t *testing.T) {
	interpreter := newReference(t, wazero.NewRuntimeConfigInterpreter())
	for _, distance := range []int{-300, -33, -32, -7, -1, 0, 1, 7, 32, 33, 300} {
		body := code(0)
		for size := range 140 {
			from := 400 + 450*size
			body = code(body, i32(from+distance), i32(from), i32(size), wasm.Bulk, wasm.BulkCopy, 0, 0,
				i32(from+150), i32(0x1200+size), i32(size), wasm.Bulk, wasm.BulkFill, 0)
		}
		p := &program{}
		p.add(startType, code(body, wasm.End))
		require.Empty(t, interpreter.agree(t, p, fmt.Sprint("distance ", distance)).trap)
	}
}
