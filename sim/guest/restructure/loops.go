package restructure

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
	l.search(f, f.order, none)
	return l
}

// search finds the loops among the pieces of a loop.
func (l loops) search(f *flow, pieces []int, within int) {
	for _, component := range f.components(pieces, l, within) {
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
		l.search(f, component, header)
	}
}

// components returns the cyclic strongly connected components of the loop within, without its header (R. Tarjan,
// "Depth-First Search and Linear Graph Algorithms", 1972).
func (f *flow) components(nodes []int, l loops, within int) [][]int {
	index := make(map[int]int, len(nodes)) // node -> when it was found, from 1
	low := make(map[int]int, len(nodes))
	open := make(map[int]bool, len(nodes))
	var stack []int
	var components [][]int
	var visit func(node int)
	visit = func(node int) {
		index[node] = len(index) + 1
		low[node] = index[node]
		at := len(stack)
		stack, open[node] = append(stack, node), true
		again := false // it leads to itself
		for _, e := range f.successors[node] {
			switch {
			case e.to == within || l.around[e.to] != within:
				continue // the header, or outside the loop
			case index[e.to] == 0:
				visit(e.to)
				low[node] = min(low[node], low[e.to])
			case open[e.to]:
				low[node] = min(low[node], index[e.to])
			}
			again = again || e.to == node
		}
		if low[node] != index[node] {
			return
		}
		component := append([]int(nil), stack[at:]...)
		stack = stack[:at]
		for _, member := range component {
			open[member] = false
		}
		if len(component) > 1 || again {
			components = append(components, component)
		}
	}
	for _, node := range nodes {
		if node != within && index[node] == 0 {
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
