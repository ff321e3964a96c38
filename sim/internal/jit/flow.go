package jit

import (
	"cmp"
	"math/bits"
	"slices"
)

// simplify bypasses empty blocks, and removes the blocks that cannot be reached from the order.
func (g *graph) simplify() {
	const longestChain = 8 // empty blocks can form a loop
	for i := range g.targets {
		for range longestChain {
			b := &g.blocks[g.targets[i]]
			if b.exit != jumpExit || b.first != b.end {
				break
			}
			g.targets[i] = g.targets[b.firstTarget]
		}
	}
	for _, entry := range g.entries {
		g.visit(entry, func(b *block) bool {
			first := !b.reached
			b.reached = true
			return first
		})
	}
	g.order = slices.DeleteFunc(g.order, func(id blockID) bool { return !g.blocks[id].reached })
}

// visit calls enter for a block, and if it returns true, visits the successors.
func (g *graph) visit(id blockID, enter func(*block) bool) {
	if b := &g.blocks[id]; enter(b) {
		for _, next := range g.successors(b) {
			g.visit(next, enter)
		}
	}
}

// findHot marks the blocks that an ordinary call may run. The other blocks are placed apart, so that more of the code
// that runs fits into the processor's caches. Cold blocks trap, unwind or resume, or lead only to cold blocks, which
// include the blocks that panic or grow the stack.
func (g *graph) findHot() {
	for _, id := range slices.Backward(g.order) {
		b := &g.blocks[id]
		switch b.exit {
		case trapExit, unwindExit, tableExit:
			b.cold = true
		case jumpExit, branchExit:
			b.cold = b.cold || !slices.ContainsFunc(g.successors(b),
				func(id blockID) bool { return !g.blocks[id].cold })
		}
	}
	g.blocks[g.entries[fresh]].cold = false
	g.visit(g.entries[fresh], func(b *block) bool {
		first := !b.hot && !b.cold
		b.hot = !b.cold
		return first
	})
}

// liveAtExit returns the variables that are live after a block's last statement.
func (g *graph) liveAtExit(b *block) variables {
	live := stackPointer.set() | untracked.set()
	if b.value != nil {
		live |= b.value.reads
	}
	for _, next := range g.successors(b) {
		live |= g.blocks[next].live
	}
	return live
}

// findLive computes the variables that are live at the start of each block.
func (g *graph) findLive() {
	for _, id := range g.order {
		b := &g.blocks[id]
		steps := g.steps(b)
		for i := len(steps) - 1; i >= 0; i-- {
			killed := steps[i].killed()
			b.uses, b.kills = b.uses&^killed|steps[i].reads(), b.kills|killed
		}
	}
	for changed := true; changed; {
		changed = false
		for _, id := range slices.Backward(g.order) {
			b := &g.blocks[id]
			if live := b.uses | g.liveAtExit(b)&^b.kills; live != b.live {
				b.live, changed = live, true
			}
		}
	}
}

// usage estimates, for each tracked variable, how often it is used and how often it must outlast a call.
type usage struct{ uses, calls [untracked + 1]int }

func count(counts *[untracked + 1]int, set variables, weight int) {
	for ; set != 0; set &= set - 1 {
		counts[bits.TrailingZeros64(uint64(set))] += weight
	}
}

// fuse makes a branch test a comparison directly, instead of a variable that holds it only for that.
func (g *graph) fuse(b *block) {
	if b.exit != branchExit || b.first == b.end {
		return
	}
	last, test := &g.statements[b.end-1], b.value
	c, tested := condition(test.value), test.a
	if tested.op == opWrap {
		tested = tested.a
	}
	if last.kind != set || last.a.op != opExtend || last.a.a.op != opCompare ||
		!tested.is(last.variable) || !test.b.equals(0) || c != equal && c != notEqual {
		return
	}
	if b.value = last.a.a; g.liveAtExit(b)&last.variable.set() != 0 {
		b.value = test
		return
	}
	last.kind, last.variable, last.a = removed, noVariable, nil
	if targets := g.successors(b); c == equal {
		targets[0], targets[1] = targets[1], targets[0]
	}
}

// measure sets what is live after each statement, removes assignments that nothing reads, and counts the others.
func (g *graph) measure() (u usage) {
	for _, id := range g.order {
		b := &g.blocks[id]
		weight := 1
		if b.hot {
			weight = 16 << (2 * min(b.loops, 4))
		}
		g.fuse(b)
		if b.value != nil {
			count(&u.uses, b.value.reads, weight)
		}
		live, steps := g.liveAtExit(b), g.steps(b)
		for i := len(steps) - 1; i >= 0; i-- {
			s := &steps[i]
			s.live = live
			live &^= s.forgets
			killed := s.variable.killed() &^ stackPointer.set()
			if killed&^live != 0 && s.kind != set {
				s.variable, killed = noVariable, 0
			} else if killed&^live != 0 && (s.a.leaf() || s.a.op == opContext) {
				s.kind = removed
				continue
			}
			live &^= killed
			if s.clobbers() {
				count(&u.calls, live, weight)
			}
			live |= s.reads()
			count(&u.uses, s.reads()|killed, weight)
		}
	}
	return u
}

// home is where a variable is kept throughout a function.
type home struct {
	register register // or noRegister
	// slot is its offset in the frame, or -1. A variable in a register has one if it must outlast a call.
	slot int32
}

// frame is the layout of a function's variables.
type frame struct {
	homes []home
	size  int32
	// handler is the slot for the outer handler during a call that catches, or -1.
	handler int32
}

func (f *frame) newSlot() int32 {
	f.size += 8
	return f.size - 8
}

// allocate gives the registers to the variables that gain the most.
func (f *frame) allocate(g *graph, u *usage) {
	f.homes, f.size, f.handler = f.homes[:0], 0, -1
	gain := func(v variable) int { return u.uses[v] - 2*u.calls[v] }
	candidates := make([]variable, 0, untracked)
	for v := range variable(len(g.types)) {
		f.homes = append(f.homes, home{noRegister, -1})
		if v > stackPointer && v < untracked && gain(v) > 0 {
			candidates = append(candidates, v)
		}
	}
	slices.SortStableFunc(candidates, func(a, b variable) int { return cmp.Compare(gain(b), gain(a)) })
	f.homes[stackPointer].register = guestSP
	for i, v := range candidates[:min(len(candidates), len(variableRegisters))] {
		f.homes[v].register = variableRegisters[i]
	}
	for v := firstLocal; int(v) < len(f.homes); v++ {
		if v >= untracked || u.calls[v] > 0 || u.uses[v] > 0 && f.homes[v].register == noRegister {
			f.homes[v].slot = f.newSlot()
		}
	}
	for i := range g.statements {
		if g.statements[i].catches {
			f.handler = f.newSlot()
			break
		}
	}
}
