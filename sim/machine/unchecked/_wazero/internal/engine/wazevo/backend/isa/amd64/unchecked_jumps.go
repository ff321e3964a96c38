//go:build unchecked

package amd64

import (
	"context"
	"slices"

	"github.com/tetratelabs/wazero/internal/engine/wazevo/backend"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/ssa"
)

// shortJumps are those jumps of a function whose distance is given in a byte.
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

// Encode encodes a function, first the blocks that do run, then those that hardly ever do, and last the cold
// instructions of all of them, since one block may lead to the next just by standing before it.
//
//graft:keep encodeBlocksInOrder
func (m *machine) Encode(ctx context.Context) error {
	blocks := m.orderedSSABlockLabelPos
	if len(blocks) == 0 {
		return m.encodeBlocksInOrder(ctx) // of a function of the host, which encodeWithoutSSA has encoded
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

	// What has been encoded, with all jumps long, tells which can be short.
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

// maxThreaded is how many jumps to jumps are followed.
const maxThreaded = 8

// threadJumps makes jumps to blocks that do nothing but jump go where those go.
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

// shortenJumps takes out jumps to what follows anyway, and makes those short that do not lead far. Whatever it changes
// brings the others only closer to where they lead.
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

// encode makes short jumps and small numbers short.
//
//graft:keep encodeLong
func (i *instruction) encode(c backend.Compiler) (needsLabelResolution bool) {
	switch {
	case i.kind == imm && i.u1>>32 == 0:
		i.b1 = false // what is written to the lower half of a register clears the upper one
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
