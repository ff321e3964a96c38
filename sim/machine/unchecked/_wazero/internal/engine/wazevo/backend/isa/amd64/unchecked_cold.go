//go:build unchecked

package amd64

import (
	"slices"

	"github.com/tetratelabs/wazero/internal/engine/wazevo/backend/regalloc"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/ssa"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/wazevoapi"
)

// asColdBegin makes a nop the beginning of a run of instructions that are encoded after all those around them, as they
// hardly ever run. They must not be reached but by a jump, nor be left but by one.
func (i *instruction) asColdBegin() *instruction {
	i.b1 = true
	return i
}

// asColdEnd makes a nop follow such a run.
func (i *instruction) asColdEnd() *instruction {
	i.u2 = 1
	return i
}

func (i *instruction) coldBegin() bool { return i.kind == nop0 && i.b1 }

func (i *instruction) coldEnd() bool { return i.kind == nop0 && i.u2 == 1 }

// insertStackBoundsCheck has what is to be done if there is too little room encoded somewhere else, since it hardly
// ever happens. A function that needs no more than wazevoapi.StackReserve compares the stack pointer as it is.
//
//graft:keep insertStackBoundsCheckInLine
func (m *machine) insertStackBoundsCheck(required int64, cur *instruction) *instruction {
	end := m.insertStackBoundsCheckInLine(required, cur)
	var branch *instruction
	var enough label
	for i := cur.next; i != end; i = i.next {
		switch {
		case i.kind == aluRmiR && required <= wazevoapi.StackReserve:
			i.asNopUseReg(rspVReg)
		case i.kind == jmpIf:
			branch, enough = i, i.jmpLabel()
			grow, at := m.allocateBrTarget()
			grow.next, i.next.prev = i.next, grow
			linkInstr(i, grow.asColdBegin())
			i.asJmpIf(cond(i.u1).invert(), newOperandLabel(at))
		case i.kind == nop0 && branch != nil && i.nop0Label() == enough:
			i.asColdEnd()
		}
	}
	return end
}

// lowerExitIfTrueWithCode has the exit encoded somewhere else, since it hardly ever happens.
//
//graft:keep lowerExitInLine
func (m *machine) lowerExitIfTrueWithCode(execCtx regalloc.VReg, condition ssa.Value, code wazevoapi.ExitCode) {
	m.lowerExitInLine(execCtx, condition, code)
	if !ssa.ColdLast(m.c.SSABuilder()) {
		return
	}
	at := len(m.pendingInstructions) - 1
	for m.pendingInstructions[at].kind != jmpIf {
		at--
	}
	exit, l := m.allocateBrTarget()
	branch := m.pendingInstructions[at]
	branch.asJmpIf(cond(branch.u1).invert(), newOperandLabel(l))
	m.pendingInstructions = slices.Insert(m.pendingInstructions, at+1, exit.asColdBegin())
	after, _ := m.allocateBrTarget()
	m.insert(after.asColdEnd())
}

// coldRun is what moveCold takes out of its places, one after the other.
type coldRun struct{ first, last *instruction }

// take takes the cold instructions out of a list.
func (r *coldRun) take(first, last *instruction) {
	for before := first; before != last; before = before.next {
		begin := before.next
		if !begin.coldBegin() {
			continue
		}
		end := begin
		for !end.next.coldEnd() {
			end = end.next
		}
		linkInstr(before, end.next)
		if r.first == nil {
			r.first = begin
		} else {
			linkInstr(r.last, begin)
		}
		r.last = end
	}
}

// putAfter puts what was taken after an instruction, and returns the last one then.
func (r *coldRun) putAfter(end *instruction) *instruction {
	if r.first == nil {
		return end
	}
	next := end.next
	linkInstr(end, r.first)
	r.last.next = next
	return r.last
}
