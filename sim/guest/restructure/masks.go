package restructure

import "muster/sim/internal/wasm"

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
		op, width := in.Opcode, 0
		if op == wasm.I64And || op == wasm.I64Const || op >= wasm.I64Eq && op <= wasm.I64GeU {
			width = 1
		}
		switch {
		case op == wasm.Call || op == wasm.CallIndirect || op == wasm.If || op == wasm.Br || op == wasm.BrIf:
			masked, zero = [2]bool{}, [2]bool{}
		case op == wasm.I32And || op == wasm.I64And:
			masked[width] = true
		case op == wasm.I32Const || op == wasm.I64Const:
			zero[width] = zero[width] || in.Operand == 0
		case op >= wasm.I32LtS && op <= wasm.I32GeU || op >= wasm.I64LtS && op <= wasm.I64GeU:
			if masked[width] && zero[width] {
				out = append(append(out, body[copied:in.End]...), wasm.I32Eqz, wasm.I32Eqz)
				copied = in.End
				r.inserted(len(out)-2, len(out))
			}
		}
	}
	if copied > 0 {
		r.set(append(out, body[copied:]...))
	}
}
