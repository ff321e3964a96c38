package jit

import (
	"math/bits"
	"slices"

	"muster/sim/internal/wasm"
)

// generator selects the instructions of one function at a time. Labels below the number of blocks belong to the blocks.
type generator struct {
	assembler
	frame
	*graph
	translation *translation
	// traps holds the label of the code for each kind of trap, or 0 if it has none.
	traps [trapKinds]label
}

// generate generates the function that a parser has just read.
func (g *generator) generate(t *translation, f *function, parsed *parser) {
	g.translation, g.graph, g.traps = t, &parsed.graph, [trapKinds]label{}
	g.simplify()
	g.findHot()
	g.findLive()
	u := g.measure()
	g.allocate(g.graph, &u)
	switch {
	case t.layout == counting:
		if f.taken == nil {
			f.taken = make([]uint64, len(g.targets))
		}
		g.countEdges(f.taken)
	case t.layout == measured && f.taken != nil:
		g.arrange(slices.Clone(f.taken), &parsed.forest) // other threads may still count
	}
	g.reset(len(g.blocks))
	for _, cold := range [...]bool{false, true} {
		g.use(cold)
		previous := noBlock
		for _, id := range g.order {
			if g.blocks[id].hot == cold {
				continue
			}
			if previous != noBlock {
				g.block(previous, id)
			}
			previous = id
		}
		if previous != noBlock {
			g.block(previous, noBlock)
		}
	}
	for kind, l := range g.traps {
		if l != 0 {
			g.mark(l)
			g.call(t.stubs.traps[kind])
		}
	}
}

// block generates a block, given the one that follows it.
func (g *generator) block(id, next blockID) {
	b := &g.blocks[id]
	g.mark(id)
	steps := g.steps(b)
	for i := range steps {
		g.statement(&steps[i])
	}
	targets := g.successors(b)
	switch b.exit {
	case branchExit:
		c, taken, otherwise := g.test(b.value, scratch), targets[0], targets[1]
		if taken == next || otherwise != next && g.blocks[taken].hot && !g.blocks[otherwise].hot {
			c, taken, otherwise = c.inverse(), otherwise, taken
		}
		g.jump(c, taken)
		g.continueAt(otherwise, next)
	case jumpExit:
		g.continueAt(targets[0], next)
	case tableExit:
		g.search(in(g.register(b.value, scratch)), targets, 0)
	case returnExit:
		if b.value != nil {
			g.value(b.value, rax, scratch.without(rax))
		}
		if g.size > 0 {
			g.apply(8, add, in(rsp), number(g.size))
		}
		g.bytes(ret)
	case unwindExit:
		g.jumpTo(always, g.translation.stubs.unwind)
	case trapExit:
		g.call(g.translation.stubs.traps[unreachable])
	}
}

func (g *generator) continueAt(target, next blockID) {
	if target != next {
		g.jump(always, target)
	}
}

// search jumps to targets[index-first], or to the last target if the index is higher. The index is at least first.
// A function resumes at few places again and again, so a binary search is easier to predict than a table.
func (g *generator) search(index operand, targets []blockID, first int32) {
	middle := boundary(targets)
	if middle == 0 {
		g.jump(always, targets[0])
		return
	}
	g.apply(4, compare, index, number(first+int32(middle)))
	if boundary(targets[middle:]) == 0 {
		g.jump(aboveOrEqual, targets[middle])
		g.search(index, targets[:middle], first)
		return
	}
	upper := g.newLabel()
	g.jump(aboveOrEqual, upper)
	g.search(index, targets[:middle], first)
	g.mark(upper)
	g.search(index, targets[middle:], first+int32(middle))
}

// boundary returns an index near the middle whose target differs from the one before, or 0 if all are the same.
func boundary(targets []blockID) int {
	for low, high := len(targets)/2, len(targets)/2+1; low > 0; low, high = low-1, high+1 {
		if targets[low] != targets[low-1] {
			return low
		}
		if high < len(targets) && targets[high] != targets[high-1] {
			return high
		}
	}
	return 0
}

func (g *generator) trapIf(c condition, kind trapKind) {
	if g.traps[kind] == 0 {
		g.traps[kind] = g.newLabel()
	}
	g.jump(c, g.traps[kind])
}

// exit calls the host, which preserves all registers but rax.
func (g *generator) exit(kind reason, index int) {
	g.constant(rax, kind.with(index))
	g.call(g.translation.stubs.exit)
}

func (g *generator) statement(s *statement) {
	switch s.kind {
	case enter:
		g.enter(s.live)
	case set:
		g.set(s.variable, s.a)
	case setContext:
		g.move(s.a.width(), inContext(int32(s.value)), g.storable(s.a, scratch))
	case store:
		g.store(s)
	case copyMemory, fillMemory:
		g.value(s.a, rax, 1<<rcx|1<<rdx)
		g.value(s.b, rdx, 1<<rcx)
		g.value(s.c, rcx, 0)
		g.call(g.translation.stubs.bulk[s.kind-copyMemory])
	case increment:
		g.constant(rax, s.value)
		g.apply(8, add, at(rax, 0), number(1))
	case callHost:
		g.exit(hostExit, int(s.value))
		g.keep(s.variable, rax)
	case callDirect, callIndirect:
		g.callGuest(s)
	}
}

func (g *generator) enter(live variables) {
	if g.size > 0 {
		g.apply(8, sub, in(rsp), number(g.size))
	}
	g.zero(live)
	for v := untracked; int(v) < len(g.homes); v++ {
		g.move(widthOf(g.types[v]), g.place(v), number(0))
	}
}

// zero clears the tracked locals in a set.
func (g *generator) zero(set variables) {
	for set &^= stackPointer.set() | untracked.set(); set != 0; set &= set - 1 {
		switch v := variable(bits.TrailingZeros64(uint64(set))); {
		case g.homes[v].register != noRegister:
			g.clear(g.homes[v].register)
		case g.homes[v].slot >= 0:
			g.move(widthOf(g.types[v]), g.place(v), number(0))
		}
	}
}

// keep copies a register to a variable, if there is one.
func (g *generator) keep(v variable, from register) {
	if v != noVariable {
		g.move(widthOf(g.types[v]), g.place(v), in(from))
	}
}

func (g *generator) set(v variable, e *expression) {
	to := g.place(v)
	if e.op.commutes() && e.b.is(v) && (to.kind == inRegister || e.op == opAdd) {
		swapped := *e
		swapped.a, swapped.b = e.b, e.a
		e = &swapped
	}
	switch {
	case isRoot(e):
		g.keep(v, g.root(e))
	case to.kind == inRegister && !overwritesEarly(e, v):
		g.value(e, to.base, scratch)
	case to.kind == inRegister:
		g.value(e, rax, scratch.without(rax))
		g.keep(v, rax)
	case e.op == opAdd && e.a.is(v):
		g.apply(e.width(), add, to, g.storable(e.b, scratch))
	default:
		g.move(e.width(), to, g.storable(e, scratch))
	}
}

func (g *generator) store(s *statement) {
	if s.b.typ == wasm.V128 {
		from := zeroVector
		if s.b.op == opLoad {
			from = 0
			g.op(4, vectorLoad, from, g.memory(s.b.a, s.b.value, rax, scratch.without(rax)))
		}
		g.op(4, vectorStore, from, g.memory(s.a, s.value, rax, scratch.without(rax)))
		return
	}
	value := g.storable(s.b, scratch)
	free := value.rest(scratch)
	g.move(int(s.size), g.memory(s.a, s.value, free.first(), free.without(free.first())), value)
}

// spill saves or restores the variables in registers that must outlast a call.
func (g *generator) spill(s *statement, restore bool) {
	set := s.live &^ (s.killed() | stackPointer.set() | untracked.set())
	for ; set != 0; set &= set - 1 {
		switch h := g.homes[bits.TrailingZeros64(uint64(set))]; {
		case h.register == noRegister:
		case restore:
			g.move(8, in(h.register), at(rsp, h.slot))
		default:
			g.move(8, at(rsp, h.slot), in(h.register))
		}
	}
}

// normalReturn is the size of the instruction after a call that catches. A callee that unwinds skips it.
const normalReturn = 2

func (g *generator) callGuest(s *statement) {
	g.spill(s, false)
	if s.kind == callIndirect {
		g.value(s.a, rax, scratch.without(rax))
		g.apply(4, compare, in(rax), number(int32(len(g.translation.module.elements))))
		g.trapIf(aboveOrEqual, invalidTableAccess)
	}
	if s.catches {
		g.move(8, in(rcx), inContext(handlerAt))
		g.move(8, at(rsp, g.handler), in(rcx))
		g.move(8, inContext(handlerAt), in(rsp))
	}
	if s.entry == resuming {
		g.move(4, inContext(resumedSPAt), in(guestSP))
	}
	if s.kind == callIndirect {
		g.move(8, in(rcx), inContext(tablesAt+8*int32(s.entry)))
		g.op(4, indirect, extCall, operand{kind: inMemory, pair: pair{rcx, rax}, shift: 3})
	} else {
		address, request := g.translation.target(int(s.value), s.entry)
		g.add(fixup{kind: callAddress, condition: always, address: address, patched: request})
	}
	if s.catches {
		g.clear(rax)
		g.move(8, in(rcx), at(rsp, g.handler))
		g.move(8, inContext(handlerAt), in(rcx))
	}
	g.spill(s, true)
	g.zero(s.live & s.forgets)
	g.keep(s.variable, rax)
}
