package wasm

import (
	"encoding/binary"
	"fmt"
)

// Instruction is a decoded instruction of a function body.
type Instruction struct {
	Opcode byte
	// Sub is the number after the prefix Bulk or Vector.
	Sub byte
	// Operand is a label, an index, a block type, the offset of a load or store, or the bits of a constant. Labels of
	// br_table and vector constants are only in the body.
	Operand int64
	// Start and End are its offsets in the body.
	Start, End int
}

// Instruction reads an instruction. It fails on any that neither Go's assembler nor package restructure can write.
func (r *Reader) Instruction() Instruction {
	in := Instruction{Start: r.At}
	in.Opcode = r.Byte()
	switch op := in.Opcode; {
	case op >= I32Eqz && op <= I64Extend32S:
	case op >= LocalGet && op <= GlobalSet, op == Br, op == BrIf, op == Call:
		in.Operand = int64(r.U32())
	case op == I32Const, op == I64Const:
		in.Operand = r.Signed()
	case op >= I32Load && op <= I64Store32:
		in.Operand = r.offset()
	case op == End, op == Return, op <= Nop, op == Else, op == Drop, op == Select:
	case op == Block, op == Loop, op == If:
		in.Operand = int64(r.Byte())
		if in.Operand != NoType && (in.Operand < F64 || in.Operand > I32) {
			r.Fail(fmt.Errorf("unsupported block type %d", in.Operand))
		}
	case op == CallIndirect:
		in.Operand = int64(r.U32()) // the type
		if table := r.U32(); table != 0 {
			r.Fail(fmt.Errorf("unsupported call through table %d", table))
		}
	case op == BrTable:
		r.Vector(func() { r.U32() })
		r.U32()
	case op == F32Const, op == F64Const:
		var bits [8]byte
		copy(bits[:], r.Take(4<<(op-F32Const)))
		in.Operand = int64(binary.LittleEndian.Uint64(bits[:]))
	case op == MemorySize, op == MemoryGrow:
		r.Byte() // the memory
	case op == Bulk, op == Vector:
		r.prefixed(&in)
	default:
		r.Fail(fmt.Errorf("unsupported instruction 0x%02x", op))
	}
	in.End = r.At
	return in
}

// Instructions appends all remaining instructions. It is faster than calling Instruction for each.
func (r *Reader) Instructions(all []Instruction) []Instruction {
	for r.More() {
		// Most instructions have no operands, or operands of a single byte.
		if at := r.At; at+2 < len(r.Data) {
			op, first, second := r.Data[at], r.Data[at+1], r.Data[at+2]
			switch {
			case op >= I32Eqz && op <= I64Extend32S, op == End:
				all, r.At = append(all, Instruction{op, 0, 0, at, at + 1}), at+1
				continue
			case op >= LocalGet && op <= GlobalSet && first < 0x80, (op == I32Const || op == I64Const) && first < 0x40:
				all, r.At = append(all, Instruction{op, 0, int64(first), at, at + 2}), at+2
				continue
			case op >= I32Load && op <= I64Store32 && first|second < 0x80:
				all, r.At = append(all, Instruction{op, 0, int64(second), at, at + 3}), at+3
				continue
			}
		}
		all = append(all, r.Instruction())
	}
	return all
}

// offset reads the alignment and the offset of a load or store.
func (r *Reader) offset() int64 {
	r.U32()
	return int64(r.U32())
}

func (r *Reader) prefixed(in *Instruction) {
	sub, bulk := r.U32(), in.Opcode == Bulk
	in.Sub = byte(sub)
	switch {
	case bulk && sub < BulkTruncations:
	case bulk && sub == BulkCopy:
		r.Take(2) // two memories
	case bulk && sub == BulkFill:
		r.Byte() // the memory
	case !bulk && (sub == VectorLoad || sub == VectorStore):
		in.Operand = r.offset()
	case !bulk && sub == VectorConst:
		r.Take(VectorSize)
	default:
		r.Fail(fmt.Errorf("unsupported instruction 0x%02x %d", in.Opcode, sub))
	}
}
