package restructure

import (
	"slices"

	"muster/sim/internal/wasm"
)

// blocksSection names the custom section that says where probes belong. For each function it has a sized list of
// blocks in the order of the body. Each is three numbers: the distance from the last in bytes, pcB, and twice
// the length plus 1 if it is plain.
const blocksSection = "muster.blocks"

// block is a basic block of a restructured function.
type block struct {
	at int // where it begins in the body
	// Its code has the PC_Bs from pcB up to pcB+length, by which Go's tables give its source lines.
	pcB, length int
	// plain is true if it neither calls, branches nor returns.
	plain bool
}

// continues reports whether a piece only continues the block of the previous piece, after a call.
func (s *shape) continues(r int) bool {
	return r > 0 && r < len(s.pieces) && s.pieces[r-1].falls && s.pieces[r-1].endsWithCall()
}

// blockAt returns the block that begins with a piece, or false if none does.
func (s *shape) blockAt(r, at int) (block, bool) {
	if s.continues(r) || len(s.pieces[r].steps) == 0 { // an empty piece has the line of an unrelated one
		return block{}, false
	}
	next, end := r+1, len(s.entries)
	for s.continues(next) {
		next++
	}
	if next < len(s.pieces) {
		end = s.firstPCB[next]
	}
	acts := slices.ContainsFunc(s.pieces[r].steps, func(s step) bool { return s.kind != plain && s.kind != jump })
	return block{at, s.firstPCB[r], max(0, end-s.firstPCB[r]), !acts}, true
}

// inserted moves the blocks that follow the new bytes from begin up to end.
func (r *rewriter) inserted(begin, end int) {
	for i := len(r.blocks) - 1; i >= 0 && r.blocks[i].at >= begin; i-- {
		r.blocks[i].at += end - begin
	}
}

func encodeBlocks(blocks []block) []byte {
	out, last := make([]byte, 0, 4*len(blocks)), 0
	for _, b := range blocks {
		length := 2 * b.length
		if b.plain {
			length++
		}
		out, last = wasm.AppendU32(wasm.AppendU32(wasm.AppendU32(out, b.at-last), b.pcB), length), b.at
	}
	return out
}

// decodeBlocks appends the blocks of a body with the given size. It stops at the first that is invalid.
func decodeBlocks(blocks []block, data []byte, size int) []block {
	const pcBs = 1 << 16
	for r, last := (wasm.Reader{Data: data}), 0; r.More(); {
		distance, pcB, length := int(r.U32()), int(r.U32()), int(r.U32())
		b := block{last + distance, pcB, length / 2, length%2 == 1}
		if r.Err != nil || b.at >= size || b.pcB+b.length > pcBs {
			break
		}
		blocks, last = append(blocks, b), b.at
	}
	return blocks
}

// takeBlocks removes the section of blocks, and returns each function's part of it.
func (m *module) takeBlocks() [][]byte {
	encoded := make([][]byte, len(m.Bodies))
	r := m.TakeCustom(blocksSection)
	for i := 0; i < len(encoded) && r.More(); i++ {
		encoded[i] = r.Sized()
	}
	return encoded
}

// storeBlocks adds the section of blocks, unless there are none.
func (m *module) storeBlocks(encoded [][]byte) {
	data, some := wasm.AppendSized(nil, []byte(blocksSection)), false
	for _, blocks := range encoded {
		data, some = wasm.AppendSized(data, blocks), some || len(blocks) > 0
	}
	if some {
		m.Sections = append(m.Sections, wasm.Section{ID: wasm.CustomSection, Data: data})
	}
}
