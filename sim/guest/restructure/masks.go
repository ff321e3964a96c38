package restructure

const (
	opI32LtS = 0x48
	opI32And = 0x71
	opI64And = 0x83
)

// guardMasks keeps comparisons such as 0 < x&y apart from the branches that use them. wazero 1.12 compiles the three
// operations to one test of bits, whose flags are right for every order of operands only in a test of equality. Two
// negations in between prevent that, and change nothing else.
func (r *rewriter) guardMasks() {
	body := r.body
	// wazero fuses only instructions with no call or branch between them. The index is 1 for 64 bits.
	var masked, zero [2]bool
	var out []byte
	copied := 0
	for _, in := range r.instructions {
		width := 0
		if in.opcode == opI64And || in.opcode == opI64Const || in.opcode >= opI64Eq && in.opcode <= opI64GeU {
			width = 1
		}
		switch op := in.opcode; {
		case op == opCall || op == opCallIndirect || op == opIf || op == opBr || op == opBrIf:
			masked, zero = [2]bool{}, [2]bool{}
		case op == opI32And || op == opI64And:
			masked[width] = true
		case op == opI32Const || op == opI64Const:
			zero[width] = zero[width] || in.operand == 0
		case op >= opI32LtS && op <= opI32GeU || op >= opI64LtS && op <= opI64GeU:
			if masked[width] && zero[width] {
				out = append(append(out, body[copied:in.end]...), opI32Eqz, opI32Eqz)
				copied = in.end
			}
		}
	}
	if copied > 0 {
		r.set(append(out, body[copied:]...))
	}
}
