//go:build unchecked

package amd64

import (
	"context"
	"slices"

	"github.com/tetratelabs/wazero/internal/engine/wazevo/backend"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/ssa"
)

// shortJumps lists a function's jumps that have a one-byte displacement.
//
//graft:embed machine
type shortJumps struct{ short []*instruction }

// encodeWithoutSSA encodes cold instructions last.
//
//graft:keep encodeInOrder
func (m *machine) encodeWithoutSSA(root *instruction) {
	end := root
	for end.next != nil {
		end = end.next
	}
	var cold coldRun
	cold.take(root, end)
	cold.putAfter(end)
	m.encodeInOrder(root)
}

// Encode encodes a function: first the hot blocks, then the cold blocks, then the cold instructions of all blocks.
// Those come last because a block may fall through to the next.
//
//graft:keep encodeBlocksInOrder
func (m *machine) Encode(ctx context.Context) error {
	blocks := m.orderedSSABlockLabelPos
	if len(blocks) == 0 {
		return m.encodeBlocksInOrder(ctx) // a host function, which encodeWithoutSSA has encoded
	}
	coldLast := ssa.ColdLast(m.c.SSABuilder())
	if coldLast {
		m.threadJumps()
	}
	slices.SortStableFunc(blocks, func(a, b *labelPosition) int { return warmFirst(a) - warmFirst(b) })
	var cold coldRun
	for _, block := range blocks {
		cold.take(block.begin, block.end)
	}
	last := blocks[len(blocks)-1]
	last.end = cold.putAfter(last.end)
	if !coldLast {
		return m.encodeBlocksInOrder(ctx)
	}

	// A first pass with only long jumps shows which ones can be short.
	if err := m.encodeBlocksInOrder(ctx); err != nil {
		return err
	}
	m.shortenJumps()
	m.c.(interface{ Rewind() }).Rewind()
	if err := m.encodeBlocksInOrder(ctx); err != nil {
		return err
	}
	code := *m.c.BufPtr()
	for _, jump := range m.short {
		code[jump.u2] = byte(m.offsetOf(jump.jmpLabel()) - int64(jump.u2) - 1)
	}
	return nil
}

func warmFirst(block *labelPosition) int {
	if ssa.Cold(block.sb) {
		return 1
	}
	return 0
}

func (m *machine) offsetOf(l label) int64 { return m.labelPositionPool.Get(int(l)).binaryOffset }

// maxThreaded limits the length of a chain of jumps that is followed.
const maxThreaded = 8

// threadJumps retargets each jump to a block that only jumps, so that it goes directly to the final target.
func (m *machine) threadJumps() {
	for _, block := range m.orderedSSABlockLabelPos {
		for cur := block.begin; cur != block.end.next; cur = cur.next {
			if (cur.kind == jmp || cur.kind == jmpIf) && cur.op1.kind == operandKindLabel {
				cur.op1 = newOperandLabel(m.threaded(cur.op1.label()))
			}
		}
	}
}

func (m *machine) threaded(l label) label {
	for range maxThreaded {
		block := m.labelPositionPool.Get(int(l))
		cur := block.begin
		for cur != block.end && (cur.kind == nop0 && !cur.coldBegin() || cur.kind == sourceOffsetInfo) {
			cur = cur.next
		}
		if cur.kind != jmp || cur.op1.kind != operandKindLabel {
			break
		}
		l = cur.jmpLabel()
	}
	return l
}

// shortenJumps removes jumps to the next instruction and makes near jumps short. Both changes can only reduce the
// distances of other jumps.
func (m *machine) shortenJumps() {
	m.short = m.short[:0]
	for _, encoded := range m.labelResolutionPends {
		jump := encoded.instr
		if jump.kind != jmp && jump.kind != jmpIf {
			continue
		}
		switch distance := m.offsetOf(jump.jmpLabel()) - (encoded.imm32Offset + 4); {
		case distance == 0:
			jump.asNopUseReg(rspVReg)
		case distance >= -128 && distance <= 127:
			jump.b1 = true
			m.short = append(m.short, jump)
		}
	}
}

// encode uses the short encodings of short jumps and small constants.
//
//graft:keep encodeLong
func (i *instruction) encode(c backend.Compiler) (needsLabelResolution bool) {
	switch {
	case i.kind == imm && i.u1>>32 == 0:
		i.b1 = false // a write to the lower half of a register clears the upper half
	case i.b1 && (i.kind == jmp || i.kind == jmpIf):
		code := byte(0xeb)
		if i.kind == jmpIf {
			code = 0x70 | cond(i.u1).encoding()
		}
		c.EmitByte(code)
		i.u2 = uint64(len(*c.BufPtr())) // where Encode puts the distance
		c.EmitByte(0)
		return false
	}
	return i.encodeLong(c)
}
