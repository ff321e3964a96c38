package jit

import (
	"cmp"
	"slices"
	"unsafe"

	"muster/sim/internal/wasm"
)

// layout says how the blocks of a translation are placed. It changes neither the registers nor the frames, so a
// program needs the same stack with each.
type layout uint8

const (
	guessed  layout = iota // by findHot
	counting               // the same, with code that counts how often each edge is taken
	measured               // by those counts
)

// An edge is an index into graph.targets. Adjacent edges of a block with the same target count as the first of them.

// endOfRange returns the block's first edge after edge that has another target.
func (g *graph) endOfRange(b *block, edge int) int {
	end := edge + 1
	for end < b.endTarget && g.targets[end] == g.targets[edge] {
		end++
	}
	return end
}

// countEdges leads each edge through a new block, which increments its element of taken. Threads may lose each other's
// increments. taken must be on the heap, and outlive the code.
func (g *graph) countEdges(taken []uint64) {
	var order []blockID
	for _, id := range g.order {
		order = append(order, id)
		b := g.blocks[id]
		for edge := b.firstTarget; edge < b.endTarget; {
			target, first := g.targets[edge], len(g.statements)
			address := uintptr(unsafe.Pointer(&taken[edge]))
			g.statements = append(g.statements, statement{kind: increment, value: int64(address)})
			counter := g.addBlock(block{first: first, end: first + 1, exit: jumpExit})
			g.blocks[counter].hot = b.hot && g.blocks[target].hot
			g.setTargets(counter, target)
			order = append(order, counter)
			for end := g.endOfRange(&b, edge); edge < end; edge++ {
				g.targets[edge] = counter
			}
		}
	}
	g.order = order
}

// An edge is rare if it is taken at most once in rareIn calls.
const rareIn = 64

// arrange orders the blocks so that the frequent edges fall through. Blocks that have only rare edges become cold.
// A server has more jumps than the branch predictor can hold, and a branch that is never taken needs no entry there.
func (g *graph) arrange(taken []uint64, f *forest) {
	var calls uint64
	for _, entry := range g.entries {
		calls = max(calls, taken[g.blocks[entry].firstTarget])
	}
	if calls == 0 {
		return
	}
	rare := calls / rareIn
	for _, id := range g.order {
		if g.blocks[id].hot = false; g.blocks[id].exit == tableExit {
			taken = g.testFrequentCases(id, taken, rare, f)
		}
	}
	type link struct {
		from, to blockID
		taken    uint64
	}
	var links []link
	for _, id := range g.order {
		b := &g.blocks[id]
		for i, to := range g.successors(b) {
			if n := taken[b.firstTarget+i]; n > rare {
				links, b.hot, g.blocks[to].hot = append(links, link{id, to, n}), true, true
			}
		}
	}
	// Join chains of blocks along the most frequent edges first (Pettis and Hansen, PLDI 1990).
	slices.SortStableFunc(links, func(a, b link) int { return cmp.Compare(b.taken, a.taken) })
	next := slices.Repeat([]blockID{noBlock}, len(g.blocks))
	follows := make([]bool, len(g.blocks))
	otherEnd := make([]blockID, len(g.blocks)) // for the first and the last block of each chain
	for id := range otherEnd {
		otherEnd[id] = blockID(id)
	}
	for _, l := range links {
		if first, last := otherEnd[l.from], otherEnd[l.to]; next[l.from] == noBlock && !follows[l.to] && first != l.to {
			next[l.from], follows[l.to] = l.to, true
			otherEnd[first], otherEnd[last] = last, first
		}
	}
	order := make([]blockID, 0, len(g.order))
	for _, first := range g.order {
		for id := first; id != noBlock && !follows[first]; id = next[id] {
			order = append(order, id)
		}
	}
	g.order = order
}

// testFrequentCases tests for the most frequent case of a table first, and repeats that while a case has a quarter of
// the remaining count. It returns taken with the counts of the new edges.
func (g *graph) testFrequentCases(id blockID, taken []uint64, rare uint64, f *forest) []uint64 {
	table := g.blocks[id]
	table.first = table.end
	for {
		cases := taken[table.firstTarget:table.endTarget]
		n, all := slices.Max(cases), sum(cases)
		if n <= rare || n < all/4 {
			return taken
		}
		index := slices.Index(cases, n)
		edge, low := table.firstTarget+index, f.constant(wasm.I32, int64(index))
		test := f.compare(aboveOrEqual, table.value, low) // the last case is also the default
		if end := g.endOfRange(&table, edge); end < table.endTarget {
			test = f.compare(below, f.binary(opSub, table.value, low), f.constant(wasm.I32, int64(end-edge)))
		}
		rest := g.addBlock(table)
		g.blocks[id].exit, g.blocks[id].value = branchExit, test
		g.setTargets(id, g.targets[edge], rest)
		cases[index] = 0
		id, g.order, taken = rest, append(g.order, rest), append(taken, n, all-n)
	}
}

func sum(counts []uint64) (all uint64) {
	for _, n := range counts {
		all += n
	}
	return all
}
