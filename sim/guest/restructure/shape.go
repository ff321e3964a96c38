package restructure

import "muster/sim/internal/wasm"

// code is a decoded body.
type code struct {
	body         []byte
	start        int // of the instructions; before that are declarations of locals
	instructions []wasm.Instruction
}

// decodeBodyInto appends a body's instructions to buffer. After an error the code has none.
func decodeBodyInto(buffer []wasm.Instruction, body []byte) (code, error) {
	r := wasm.Reader{Data: body}
	r.Vector(func() {
		r.U32() // the number of locals in the group
		r.Byte()
	})
	c := code{body, r.At, buffer}
	if c.instructions = r.Instructions(buffer); r.Err != nil {
		c.instructions = buffer
	}
	return c, r.Err
}

// dispatches reports whether there is a br_table.
func (c *code) dispatches() bool {
	for i := range c.instructions {
		if c.instructions[i].Opcode == wasm.BrTable {
			return true
		}
	}
	return false
}

func (c *code) is(i int, opcode byte) bool {
	return i >= 0 && i < len(c.instructions) && c.instructions[i].Opcode == opcode
}

// has reports whether the instruction at i has this opcode and operand.
func (c *code) has(i int, opcode byte, operand int64) bool {
	return c.is(i, opcode) && c.instructions[i].Operand == operand
}

// shape is a function's body taken apart into the pieces that its br_table leads to.
type shape struct {
	body     []byte
	prologue int   // length of what comes before the outermost block: declarations, and the copy of the stack pointer
	unwinds  bool  // the body has the block for unwinding
	loops    bool  // the body has the dispatch loop
	entries  []int // PC_B -> piece; the last is for all higher numbers, too
	firstPCB []int // piece -> the first PC_B that leads to it
	pieces   []piece
	steps    []step // of all pieces
}

// piece is a stretch of code that is entered at its beginning only. It may hold blocks, all of them closed at its end.
type piece struct {
	steps []step
	live  int  // how many steps can be reached: none after a jump or return outside of all blocks
	falls bool // into the next piece, when all steps are done
}

// step is an instruction that matters here, a jump (which takes three), or a run of instructions that do not matter.
type step struct {
	kind       stepKind
	opcode     byte
	target     int // of a jump: the piece
	start, end int // its place in the body
	// final marks an unwind that always happens, so that the following code need not allow for a return. A goroutine
	// cannot resume inside a piece's own block. The only calls there are to runtime.sigpanic and runtime.morestack,
	// which do not return (cmd/internal/obj/wasm, CALLNORESUME).
	final bool
}

type stepKind uint8

const (
	plain   stepKind = iota
	open             // block, loop or if
	closing          // end
	jump             // to a piece
	call             // call or call_indirect
	unwind           // br or br_if to the outermost block
	leave            // return or unreachable
)

// takeApart splits a body into pieces. It returns nil if the body is not of the form in the package documentation.
// The shape is valid until the next call.
func (r *rewriter) takeApart() *shape {
	c, s := &r.code, &r.shape
	*s = shape{body: c.body, prologue: c.start, entries: s.entries[:0], pieces: s.pieces[:0], steps: s.steps[:0]}
	at := 0
	if c.has(0, wasm.GlobalGet, 0) && c.has(1, wasm.LocalSet, 1) { // the copy of the stack pointer
		at = 2
		s.prologue = c.instructions[1].End
	}

	// From the end: what follows the loop, or the last piece.
	end := len(c.instructions) - 1
	if !c.is(end, wasm.End) {
		return nil
	}
	if c.has(end-1, wasm.I32Const, 1) && c.is(end-2, wasm.End) && c.is(end-3, wasm.Unreachable) &&
		c.is(at, wasm.Block) {
		s.unwinds = true
		at++
		end -= 2
	}
	end--
	if !c.is(end, wasm.Unreachable) {
		return nil
	}
	if c.is(at, wasm.Loop) {
		s.loops = true
		at++
		end--
		if !c.is(end, wasm.End) {
			return nil
		}
	}

	// The blocks, the br_table, and the end of the innermost block.
	count := 0
	for c.is(at, wasm.Block) {
		count++
		at++
	}
	if count == 0 || !c.has(at, wasm.LocalGet, 0) || !c.is(at+1, wasm.BrTable) || !c.is(at+2, wasm.End) {
		return nil
	}
	for _, in := range c.instructions[:at] {
		if (in.Opcode == wasm.Block || in.Opcode == wasm.Loop) && in.Operand != wasm.NoType {
			return nil
		}
	}
	if !s.readEntries(c.instructions[at+1], count) {
		return nil
	}
	at += 3

	depth, from := 0, at
	for ; at < end; at++ {
		switch c.instructions[at].Opcode {
		case wasm.Block, wasm.Loop, wasm.If:
			depth++
		case wasm.End:
			if depth > 0 {
				depth--
			} else if !s.addPiece(c, from, at, count) {
				return nil
			} else {
				from = at + 1
			}
		}
	}
	if depth != 0 || !s.addPiece(c, from, end, count) || len(s.pieces) != count {
		return nil
	}
	return s
}

// readEntries reports false if a piece cannot be reached, or piece 0 not by PC_B 0.
func (s *shape) readEntries(table wasm.Instruction, count int) bool {
	r := wasm.Reader{Data: s.body[table.Start+1 : table.End]}
	s.firstPCB = make([]int, count)
	found := 0
	for n := uint64(r.U32()) + 1; n > 0 && r.Err == nil; n-- {
		entry := r.U32()
		if entry >= uint32(count) {
			return false
		}
		if s.firstPCB[entry] == 0 && (entry > 0 || found == 0) {
			s.firstPCB[entry] = len(s.entries)
			found++
		}
		s.entries = append(s.entries, int(entry))
	}
	return r.Err == nil && found == count && s.entries[0] == 0
}

// entry is the piece to which PC_B leads.
func (s *shape) entry(pcB int64) int {
	if pcB < 0 || pcB >= int64(len(s.entries)) {
		return s.entries[len(s.entries)-1]
	}
	return s.entries[pcB]
}

// addPiece reads the next of count pieces from the instructions. It reports false if the piece has an unexpected form.
func (s *shape) addPiece(c *code, from, to, count int) bool {
	p := piece{live: -1, steps: s.steps[len(s.steps):]}
	depth := 0
	around := count - 1 - len(s.pieces) // blocks that are open around it
	if around < 0 {
		return false
	}
	loopLabel, unwindLabel := int64(around), int64(around) // from outside of the piece's own blocks
	if s.loops {
		unwindLabel++
	}
	for i := from; i < to; i++ {
		in := &c.instructions[i]
		next := step{opcode: in.Opcode, start: in.Start, end: in.End}
		ends := false // what comes after it in its block is not reached
		switch in.Opcode {
		case wasm.Block, wasm.Loop, wasm.If:
			next.kind = open
			depth++
		case wasm.Else:
			if depth == 0 {
				return false
			}
		case wasm.End:
			next.kind = closing
			depth--
		case wasm.Br, wasm.BrIf:
			label := in.Operand - int64(depth)
			ends = in.Opcode == wasm.Br
			switch {
			case label < 0: // one of the piece's own blocks
			case s.unwinds && label == unwindLabel:
				next.kind = unwind
				// The stack pointer is reloaded between the call and the branch.
				next.final = in.Opcode == wasm.BrIf && depth > 0 && c.is(i-3, wasm.Call)
			default:
				return false
			}
		case wasm.Return, wasm.Unreachable:
			next.kind = leave
			ends = true
		case wasm.BrTable:
			return false
		case wasm.Call, wasm.CallIndirect:
			next.kind = call
			if c.borrowsPCB(i-3) && !(depth == 0 && (c.is(i+3, wasm.BrIf) && i+4 == to || c.is(i+3, wasm.Return))) {
				return false // PC_B must be set again after that, as it is at entry points
			}
		case wasm.LocalGet, wasm.LocalTee:
			// A piece must not read the PC_B that a jump left. Only indirect calls use it, as a temporary.
			if in.Operand == 0 && !c.borrowsPCB(i-2) {
				return false
			}
		case wasm.LocalSet:
			if in.Operand == 0 && !c.borrowsPCB(i) {
				return false
			}
		case wasm.I32Const:
			if s.loops && i+2 < to && c.has(i+1, wasm.LocalSet, 0) && c.has(i+2, wasm.Br, int64(depth)+loopLabel) {
				next.kind, next.target, next.end = jump, s.entry(in.Operand), c.instructions[i+2].End
				ends = true
				i += 2
			}
		}
		last := len(p.steps) - 1
		if next.kind == plain && !ends && last >= 0 && p.steps[last].kind == plain && p.live < 0 {
			p.steps[last].end = next.end
		} else {
			p.steps = append(p.steps, next)
		}
		if ends && depth == 0 && p.live < 0 {
			p.live = len(p.steps)
		}
	}
	if p.live < 0 {
		p.live, p.falls = len(p.steps), true
	}
	// This copies nothing unless the steps have outgrown the buffer, which then grows for the next pieces.
	s.pieces, s.steps = append(s.pieces, p), append(s.steps, p.steps...)
	return true
}

// borrowsPCB reports whether an indirect call follows, for which PC_B holds the function while 0 is put below it.
func (c *code) borrowsPCB(i int) bool {
	return c.has(i, wasm.LocalSet, 0) && c.has(i+1, wasm.I32Const, 0) &&
		c.has(i+2, wasm.LocalGet, 0) && c.is(i+3, wasm.CallIndirect)
}

// wayIn reports whether a piece is an entry point: the function's start, the piece after a call, or the call of
// runtime.deferreturn. Only there are no locals live.
func (s *shape) wayIn(r int) bool {
	if r == 0 {
		return true
	}
	before, here := s.pieces[r-1], s.pieces[r]
	return before.falls && before.endsWithCall() || here.falls && here.endsWithCall() && len(here.steps) <= 4
}

// endsWithCall reports whether the piece ends with a call, a reload of the stack pointer, and the check for unwinding.
func (p piece) endsWithCall() bool {
	n := len(p.steps)
	return n >= 3 && p.steps[n-1].kind == unwind && p.steps[n-1].opcode == wasm.BrIf &&
		p.steps[n-2].kind == plain && p.steps[n-3].kind == call
}
