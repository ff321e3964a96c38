//go:build unchecked

package amd64

import (
	"slices"

	"github.com/tetratelabs/wazero/internal/engine/wazevo/backend/regalloc"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/ssa"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/wazevoapi"
)

// asColdBegin marks a nop as the start of a cold run: instructions that rarely execute and are encoded last. A cold run
// must be entered and left only by jumps.
func (i *instruction) asColdBegin() *instruction {
	i.b1 = true
	return i
}

// asColdEnd marks a nop as the first instruction after a cold run.
func (i *instruction) asColdEnd() *instruction {
	i.u2 = 1
	return i
}

func (i *instruction) coldBegin() bool { return i.kind == nop0 && i.b1 }

func (i *instruction) coldEnd() bool { return i.kind == nop0 && i.u2 == 1 }

// insertStackBoundsCheck moves the code that grows the stack out of line, because it rarely runs. A function that needs
// no more than wazevoapi.StackReserve compares the stack pointer without adjusting it.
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

// lowerExitIfTrueWithCode moves the exit out of line, because it is rarely taken.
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

// coldRun is the list of cold instructions that take has removed.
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

// putAfter inserts the removed instructions after end, and returns the new last instruction.
func (r *coldRun) putAfter(end *instruction) *instruction {
	if r.first == nil {
		return end
	}
	next := end.next
	linkInstr(end, r.first)
	r.last.next = next
	return r.last
}
