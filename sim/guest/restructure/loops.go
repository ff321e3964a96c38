package restructure

import "slices"

// loops is the loop nesting forest. A loop is identified by its header.
type loops struct {
	around []int // piece -> its innermost loop (for a header, its own loop), or none
	outer  []int // loop -> the enclosing loop, or none
}

const none = -1

// findLoops follows B. Steensgaard, "Sequentializing Program Dependence Graphs for Irreducible Programs" (1993). It
// finds the strongly connected components, removes the edges to their headers, and recurses. A header is piece 0 or
// else the loop's first piece in reverse postorder. A loop may have other entries.
func (f *flow) findLoops() loops {
	n := len(f.successors)
	l := loops{around: make([]int, n), outer: make([]int, n)}
	for i := range n {
		l.around[i], l.outer[i] = none, none
	}
	l.search(f, f.order, none, make([]mark, n))
	return l
}

// mark is what the search for components knows about a node.
type mark struct {
	index, low int  // when it was found, from 1; the least index that it leads to
	open       bool // it is on the stack
}

// search finds the loops among the pieces of a loop. marks has room for all nodes.
func (l loops) search(f *flow, pieces []int, within int, marks []mark) {
	for _, component := range f.components(pieces, l, within, marks) {
		header := component[0]
		for _, node := range component {
			// Piece 0 must be the header, because it has PC_B 0, which dispatches use for the header.
			if node == 0 || header != 0 && f.position[node] < f.position[header] {
				header = node
			}
		}
		for _, node := range component {
			l.around[node] = header
		}
		l.outer[header] = within
		l.search(f, component, header, marks)
	}
}

// components returns the cyclic strongly connected components of the loop within, without its header (R. Tarjan,
// "Depth-First Search and Linear Graph Algorithms", 1972).
func (f *flow) components(nodes []int, l loops, within int, marks []mark) [][]int {
	for _, node := range nodes {
		marks[node] = mark{}
	}
	found := 0
	var stack []int
	var components [][]int
	var visit func(node int)
	visit = func(node int) {
		found++
		marks[node] = mark{found, found, true}
		at := len(stack)
		stack = append(stack, node)
		again := false // it leads to itself
		for _, e := range f.successors[node] {
			switch {
			case e.to == within || l.around[e.to] != within:
				continue // the header, or outside the loop
			case marks[e.to].index == 0:
				visit(e.to)
				marks[node].low = min(marks[node].low, marks[e.to].low)
			case marks[e.to].open:
				marks[node].low = min(marks[node].low, marks[e.to].index)
			}
			again = again || e.to == node
		}
		if marks[node].low != marks[node].index {
			return
		}
		component := stack[at:]
		stack = stack[:at]
		for _, member := range component {
			marks[member].open = false
		}
		if len(component) > 1 || again {
			components = append(components, slices.Clone(component))
		}
	}
	for _, node := range nodes {
		if node != within && marks[node].index == 0 {
			visit(node)
		}
	}
	return components
}

// contains reports whether a piece is in a loop.
func (l loops) contains(loop, piece int) bool {
	for at := l.around[piece]; at != none; at = l.outer[at] {
		if at == loop {
			return true
		}
	}
	return false
}

// entered returns the outermost loop that an edge enters, or none.
func (l loops) entered(from, to int) int {
	outermost := none
	for loop := l.around[to]; loop != none && !l.contains(loop, from); loop = l.outer[loop] {
		outermost = loop
	}
	return outermost
}
