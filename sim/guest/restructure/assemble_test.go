package restructure

import (
	"fmt"

	"muster/sim/internal/wasm"
)

// opI32Mul is an opcode that only tests write.
const opI32Mul = 0x6c

// sketch is a function in the form that the Go compiler gives to functions.
type sketch struct {
	pieces  [][]byte // made for labels of own depth 0: see jumpTo and unwindIf
	entries []int    // PC_B -> piece
	loops   bool
	unwinds bool
}

// jumpTo is a jump from inside the given number of blocks of piece r.
func (s *sketch) jumpTo(pcB, r, depth int) []byte {
	code := append([]byte{wasm.I32Const}, wasm.AppendSigned(nil, int64(pcB))...)
	return wasm.AppendU32(append(code, wasm.LocalSet, 0, wasm.Br), depth+len(s.pieces)-1-r)
}

// callAndUnwind calls function 1, directly or by table, outside of all blocks of piece r; if it unwinds, the function
// resumes at a PC_B, which is kept at address 8 as Go keeps return addresses on its stack.
func (s *sketch) callAndUnwind(pcB, r int, indirect bool) []byte {
	code := append([]byte{wasm.I32Const, 8, wasm.I32Const}, wasm.AppendSigned(nil, int64(pcB))...)
	code = append(code, wasm.I32Store, 2, 0)
	if indirect {
		code = append(code, wasm.I32Const, 0, wasm.LocalSet, 0, wasm.I32Const, 0, wasm.LocalGet, 0, wasm.CallIndirect,
			0, 0)
	} else {
		code = append(code, wasm.I32Const, 0, wasm.Call, 1)
	}
	label := len(s.pieces) - 1 - r
	if s.loops {
		label++
	}
	return wasm.AppendU32(append(code, wasm.GlobalGet, 0, wasm.LocalSet, 1, wasm.BrIf), label)
}

// body assembles the function: four locals, of which 0 is PC_B and 1 the copy of the stack pointer.
func (s *sketch) body() []byte {
	out := []byte{1, 3, 0x7f, wasm.GlobalGet, 0, wasm.LocalSet, 1}
	if s.unwinds {
		out = append(out, wasm.Block, wasm.NoType)
	}
	if s.loops {
		out = append(out, wasm.Loop, wasm.NoType)
	}
	for range s.pieces {
		out = append(out, wasm.Block, wasm.NoType)
	}
	out = wasm.AppendU32(append(out, wasm.LocalGet, 0, wasm.BrTable), len(s.entries)-1)
	for _, piece := range s.entries {
		out = wasm.AppendU32(out, piece)
	}
	for _, piece := range s.pieces {
		out = append(append(out, wasm.End), piece...)
	}
	if s.loops {
		out = append(out, wasm.End)
	}
	out = append(out, wasm.Unreachable)
	if s.unwinds {
		out = append(out, wasm.End, wasm.I32Const, 1)
	}
	return append(out, wasm.End)
}

// callee is function 1. It scrambles the word at address 0, and unwinds if a bit of it is set.
var callee = []byte{
	0,
	wasm.I32Const, 0,
	wasm.I32Const, 0, wasm.I32Load, 2, 0, wasm.I32Const, 0xed, 0x9c, 0x99, 0x8e, 0x04, opI32Mul,
	wasm.I32Const, 0xb9, 0xe0, 0x00, wasm.I32Add,
	wasm.I32Store, 2, 0,
	wasm.I32Const, 0, wasm.I32Load, 2, 0, wasm.I32Const, 16, wasm.I32ShrU, wasm.I32Const, 1, wasm.I32And,
	wasm.End,
}

// assemble makes a module of functions of type func(i32) i32, the first of which is exported as "f". It has a memory, a
// global for the stack pointer, and a table that holds function 1.
func assemble(version string, bodies ...[]byte) []byte {
	list := func(items ...[]byte) []byte {
		out := wasm.AppendU32(nil, len(items))
		for _, item := range items {
			out = append(out, item...)
		}
		return out
	}
	name := func(s string) []byte { return wasm.AppendSized(nil, []byte(s)) }
	functions, code := make([][]byte, len(bodies)), make([][]byte, len(bodies))
	for i, body := range bodies {
		functions[i] = []byte{0}
		code[i] = wasm.AppendSized(nil, body)
	}
	producers := append(name("producers"),
		list(append(name("language"), list(append(name("Go"), name(version)...))...))...)
	return (&wasm.Module{Sections: []wasm.Section{
		{ID: wasm.TypeSection, Data: list([]byte{0x60, 1, 0x7f, 1, 0x7f})},
		{ID: wasm.FunctionSection, Data: list(functions...)},
		{ID: wasm.TableSection, Data: list([]byte{0x70, 0, 1})},
		{ID: wasm.MemorySection, Data: list([]byte{0, 1})},
		{ID: wasm.GlobalSection, Data: list([]byte{0x7f, 1, wasm.I32Const, 0x80, 8, wasm.End})},
		{ID: wasm.ExportSection, Data: list(append(name("f"), 0, 0), append(name("memory"), 2, 0))},
		{ID: wasm.ElementSection,
			Data: list(append([]byte{0, wasm.I32Const, 0, wasm.End}, list([]byte{byte(len(bodies) - 1)})...))},
		{ID: wasm.CodeSection, Data: list(code...)},
		{ID: wasm.CustomSection, Data: producers},
	}}).Encode()
}

// random draws from bytes, so that a fuzzer can steer what is drawn; when they are used up, it draws zeros.
type random struct{ data []byte }

func (r *random) below(n int) int {
	if len(r.data) == 0 {
		return 0
	}
	b := r.data[0]
	r.data = r.data[1:]
	return int(b) % n
}

// drawn is a sketch of a random function.
type drawn struct {
	sketch
	ways []int // each PC_B at which it may be entered
}

// draw makes a function of random pieces. Each of them mixes its number into the word at address 0, and into local 2 if
// control cannot come from outside; jumps depend on that. The word at address 4 counts down; at 0 the function returns.
func draw(r *random) drawn {
	d := drawn{sketch: sketch{pieces: make([][]byte, 2+r.below(9))}}
	n := len(d.pieces)
	firstPCB := make([]int, n)
	for piece := range n {
		firstPCB[piece] = len(d.entries)
		for range 1 + r.below(2) {
			d.entries = append(d.entries, piece)
		}
	}
	// What the pieces end with must be known before, since it decides which labels there are.
	const (
		falls = iota
		jumps
		calls
		onlyCalls
		callsIndirectly
		returns
		traps
		kinds
	)
	ends := make([]int, n)
	for piece := range n {
		ends[piece] = r.below(kinds + 3)
		if ends[piece] >= kinds {
			ends[piece] = jumps
		}
		if piece == n-1 && ends[piece] != returns && ends[piece] != traps {
			ends[piece] = jumps
		}
		calling := ends[piece] == calls || ends[piece] == onlyCalls || ends[piece] == callsIndirectly
		d.unwinds = d.unwinds || calling
		if piece == 0 || ends[piece] == onlyCalls {
			d.ways = append(d.ways, firstPCB[piece])
		}
	}
	d.loops = true // there is at least one jump: see below
	for piece := range n {
		wayIn := piece == 0
		if piece > 0 {
			wayIn = ends[piece-1] == calls || ends[piece-1] == onlyCalls || ends[piece-1] == callsIndirectly
		}
		var code []byte
		if ends[piece] != onlyCalls {
			code = d.work(r, piece, wayIn, firstPCB)
		}
		switch ends[piece] {
		case jumps:
			code = append(code, d.jumpTo(firstPCB[r.below(n)], piece, 0)...)
		case calls, onlyCalls, callsIndirectly:
			code = append(code, d.callAndUnwind(firstPCB[piece+1], piece, ends[piece] == callsIndirectly)...)
		case returns:
			code = append(code, wasm.I32Const, 0, wasm.Return)
		case traps:
			code = append(code, wasm.Unreachable)
		}
		d.pieces[piece] = code
	}
	return d
}

// work is what a piece does before its end.
func (d *drawn) work(r *random, piece int, wayIn bool, firstPCB []int) []byte {
	var code []byte
	if wayIn {
		code = append(code, wasm.I32Const, 0, wasm.I32Load, 2, 0, wasm.LocalSet, 2)
	}
	code = append(code, wasm.I32Const, 4, wasm.I32Const, 4, wasm.I32Load, 2, 0,
		wasm.I32Const, 1, wasm.I32Sub, wasm.LocalTee, 3, wasm.I32Store, 2, 0,
		wasm.LocalGet, 3, wasm.I32Eqz, wasm.If, wasm.NoType, wasm.I32Const, 0, wasm.Return, wasm.End)
	mix := []byte{wasm.I32Const, 0, wasm.I32Const, 0, wasm.I32Load, 2, 0, wasm.I32Const, 31, opI32Mul,
		wasm.I32Const, byte(piece), wasm.I32Add,
		wasm.LocalGet, 2, wasm.I32Add, wasm.LocalTee, 2, wasm.I32Store, 2, 0}
	code = append(code, mix...)
	bit := func() []byte {
		return []byte{wasm.LocalGet, 2, wasm.I32Const, byte(r.below(32)), wasm.I32ShrU, wasm.I32Const, 1, wasm.I32And}
	}
	target := func() int { return firstPCB[r.below(len(firstPCB))] }
	if piece == 0 { // one jump at least, so that there is the loop
		code = append(append(append(code, bit()...), wasm.If, wasm.NoType),
			append(d.jumpTo(target(), piece, 1), wasm.End)...)
	}
	for range r.below(4) {
		switch r.below(4) {
		case 0: // if { jump }
			code = append(append(append(code, bit()...), wasm.If, wasm.NoType),
				append(d.jumpTo(target(), piece, 1), wasm.End)...)
		case 1: // if { mix; if { jump }; mix }
			code = append(append(append(code, bit()...), wasm.If, wasm.NoType), mix...)
			code = append(append(append(code, bit()...), wasm.If, wasm.NoType),
				append(d.jumpTo(target(), piece, 2), wasm.End)...)
			code = append(append(code, mix...), wasm.End)
		case 2: // block { if … break; mix }
			code = append(append(append(code, wasm.Block, wasm.NoType), bit()...), wasm.BrIf, 0)
			code = append(append(code, mix...), wasm.End)
		case 3: // if { mix } else { return }
			code = append(append(append(code, bit()...), wasm.If, wasm.NoType), mix...)
			code = append(code, wasm.Else, wasm.I32Const, 0, wasm.Return, wasm.End)
		}
	}
	return code
}

func (d drawn) String() string {
	return fmt.Sprintf("%d pieces, entries %v, entry points %v", len(d.pieces), d.entries, d.ways)
}
