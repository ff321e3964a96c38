package restructure

import (
	"bytes"
	"slices"

	"muster/sim/internal/wasm"
)

// Costs in instructions.
const (
	turnCost       = unitInstructions / 2  // of an iteration, besides its instructions
	callCost       = 2 * unitInstructions  // stands for the callee, whose code is not counted outside loops
	allocationCost = 30 * unitInstructions // the same for allocators
	// A path may reach a merge with less than this left uncharged. Short branches thus need no code.
	negligibleCost = 3 * unitInstructions
)

// allocators are the prefixes of common functions that take long without looping.
var allocators = bytes.Fields([]byte("runtime.newobject runtime.mallocgc runtime.make runtime.growslice"))

// callCosts returns the cost of calling each function. names lacks the imported ones.
func callCosts(imports int, names [][]byte) []int32 {
	costs := slices.Repeat([]int32{callCost}, imports+len(names))
	for i, name := range names {
		if hasAnyPrefix(name, allocators) {
			costs[imports+i] = allocationCost
		}
	}
	return costs
}

// junction is where the branches to a block, an if or a loop lead.
type junction struct {
	loop    bool
	repeats bool  // a further iteration of some loop can follow
	ways    int   // how many edges lead here
	owed    int32 // the least uncharged cost among those edges
	reached bool  // owed is valid
}

// fork is an instruction that passes control to junctions, or that is followed by one.
type fork struct {
	at    int         // its index among the instructions
	to    []*junction // where it may jump
	falls bool        // the next instruction may follow directly
	joins *junction   // the junction after it, if any
}

// pathCosts returns the cost to charge after each instruction, so that an iteration pays for the path that it takes.
//
// Few places need a charge, because a path carries its cost along until it merges with another or repeats its loop.
// Code that leads to no further iteration is free. Every cycle has a charge.
func (c *code) pathCosts(calls []int32) []int32 {
	forks := c.forks()
	repeats := false
	for i := len(forks) - 1; i >= 0; i-- {
		f := forks[i]
		if f.joins != nil && !f.joins.loop {
			f.joins.repeats = repeats
		}
		repeats = repeats && f.falls
		for _, j := range f.to {
			repeats = repeats || j.repeats
		}
	}

	costs := make([]int32, len(c.instructions))
	var owed int32
	place, next := none, 0 // the charge for the current stretch goes after place; there is none before the first loop
	for _, f := range forks {
		for ; next <= f.at; next++ {
			owed += instructionCost(c.instructions[next], calls)
		}
		if place == none {
			owed = 0
		}
		branches := false
		for _, j := range f.to {
			branches = branches || j.repeats
			backward := j.loop && j != f.joins
			if backward || j.repeats && j.ways > 1 && owed >= negligibleCost {
				costs[place], owed = costs[place]+owed, 0
			}
		}
		for _, j := range f.to {
			if !j.reached || owed < j.owed {
				j.owed, j.reached = owed, true
			}
		}
		switch {
		case f.joins != nil && f.joins.loop:
			place, owed = f.at, turnCost
		case place == none:
		case f.joins != nil:
			place, owed = f.at, f.joins.owed
		case branches:
			place = f.at
		}
	}
	return costs
}

func instructionCost(in wasm.Instruction, calls []int32) int32 {
	switch in.Opcode {
	case wasm.Block, wasm.Loop, wasm.End, wasm.Nop:
		return 0
	case wasm.Call, wasm.CallIndirect:
		if in.Opcode == wasm.Call && in.Operand < int64(len(calls)) {
			return calls[in.Operand]
		}
		return callCost
	}
	return 1
}

// forks returns the control flow of a function, in the order of its code.
func (c *code) forks() (forks []fork) {
	type scope struct {
		label *junction
		test  int // of an if: its index among the forks
	}
	scopes := []scope{{label: new(junction)}}
	label := func(depth int64) *junction { return scopes[max(int64(len(scopes))-1-depth, 0)].label }
	reachable := true
	add := func(f fork, to ...*junction) {
		if reachable {
			f.to = to
		}
		for _, j := range f.to {
			j.ways++
		}
		reachable = reachable && f.falls || f.joins != nil && f.joins.ways > 0
		forks = append(forks, f)
	}
	for i := 0; i < len(c.instructions) && len(scopes) > 0; i++ {
		switch in, inner := c.instructions[i], scopes[len(scopes)-1]; in.Opcode {
		case wasm.Block:
			scopes = append(scopes, scope{label: new(junction)})
		case wasm.Loop:
			head := &junction{loop: true, repeats: true}
			scopes = append(scopes, scope{label: head})
			add(fork{at: i, joins: head}, head)
		case wasm.If:
			end := new(junction)
			scopes = append(scopes, scope{label: end, test: len(forks)})
			add(fork{at: i, falls: true}, end)
		case wasm.Else:
			// A false condition leads here, and not to the end.
			otherwise := new(junction)
			if inner.test < len(forks) && len(forks[inner.test].to) == 1 {
				forks[inner.test].to[0], otherwise.ways = otherwise, 1
				inner.label.ways--
			}
			add(fork{at: i, joins: otherwise}, inner.label)
		case wasm.End:
			if scopes = scopes[:len(scopes)-1]; !inner.label.loop {
				add(fork{at: i, joins: inner.label}, inner.label)
			}
		case wasm.Br, wasm.BrIf:
			add(fork{at: i, falls: in.Opcode == wasm.BrIf}, label(in.Operand))
		case wasm.BrTable:
			var to []*junction
			r := wasm.Reader{Data: c.body[in.Start+1 : in.End]}
			for r.U32(); r.More(); {
				to = append(to, label(int64(r.U32())))
			}
			add(fork{at: i}, to...)
		case wasm.Return, wasm.Unreachable:
			add(fork{at: i})
		}
	}
	return forks
}
