package restructure

import "muster/sim/internal/wasm"

// structured returns the new body, with nodes nested by dominance. Each node is wrapped in a block for every merge that
// it dominates, and in a loop if it is a header. Every jump is then an outward br or a fallthrough.
// It also returns the basic blocks.
func (f *flow) structured() ([]byte, []block) {
	s := f.shape
	w := &writer{flow: f, out: append(make([]byte, 0, len(s.body)+len(s.body)/8), s.body[:s.prologue]...)}
	if s.unwinds {
		w.open(wasm.Block, label{kind: unwindLabel})
	}
	w.open(wasm.Block, label{kind: trapLabel})
	w.tree(f.root)
	w.close()
	w.out = append(w.out, wasm.Unreachable)
	if s.unwinds {
		w.close()
		w.out = append(w.out, wasm.I32Const, 1)
	}
	return append(w.out, wasm.End), w.blocks
}

type writer struct {
	*flow
	out    []byte
	blocks []block
	labels []label // of the blocks that are open, the outermost first
}

type label struct {
	kind labelKind
	node int
}

type labelKind uint8

const (
	ownLabel    labelKind = iota // a block within a piece
	unwindLabel                  // its end is followed by the return that signals unwinding
	trapLabel                    // its end is followed by unreachable
	mergeLabel                   // its end is followed by the node
	loopLabel                    // a loop that starts with the node
)

func (w *writer) open(opcode byte, l label) {
	w.out = append(w.out, opcode, wasm.NoType)
	w.labels = append(w.labels, l)
}

func (w *writer) close() {
	w.out = append(w.out, wasm.End)
	w.labels = w.labels[:len(w.labels)-1]
}

// depth returns how many blocks a branch to a label leaves. Dominance guarantees that the label is open.
func (w *writer) depth(to label) int {
	depth := 0
	for w.labels[len(w.labels)-1-depth] != to {
		depth++
	}
	return depth
}

func (w *writer) branch(opcode byte, to label) {
	w.out = wasm.AppendU32(append(w.out, opcode), w.depth(to))
}

// tree writes a node and all that it dominates.
func (w *writer) tree(node int) {
	if w.header[node] {
		w.open(wasm.Loop, label{loopLabel, node})
	}
	for _, merge := range w.merges[node] {
		w.open(wasm.Block, label{mergeLabel, merge})
	}
	if pieces := len(w.shape.pieces); node < pieces {
		w.piece(node)
	} else {
		w.dispatch(node, w.dispatches[node-pieces])
	}
	for i := len(w.merges[node]) - 1; i >= 0; i-- {
		w.close()
		w.tree(w.merges[node][i])
	}
	if w.header[node] {
		w.close()
	}
}

// labelOf returns the label of a branch from one node to another, or false if the target is inlined.
func (w *writer) labelOf(from, to int) (label, bool) {
	switch {
	case w.backward(from, to):
		return label{loopLabel, to}, true
	case w.merge[to]:
		return label{mergeLabel, to}, true
	}
	return label{}, false
}

// jump writes a jump from one piece to another.
func (w *writer) jump(from, to int) {
	node, pcB := w.route(from, to)
	if pcB > 0 {
		w.out = append(wasm.AppendSigned(append(w.out, wasm.I32Const), int64(pcB)), wasm.LocalSet, 0)
	}
	if l, ok := w.labelOf(from, node); ok {
		w.branch(wasm.Br, l)
	} else {
		w.tree(node)
	}
}

func (w *writer) piece(r int) {
	if w.resets[r] {
		w.out = append(w.out, wasm.I32Const, 0, wasm.LocalSet, 0)
	}
	if b, begins := w.shape.blockAt(r, len(w.out)); begins {
		w.blocks = append(w.blocks, b)
	}
	p := w.shape.pieces[r]
	steps := p.steps[:p.live]
	for i := 0; i < len(steps); i++ {
		switch s := steps[i]; s.kind {
		case open:
			if w.conditionalJump(r, steps[i:]) {
				i += 2
				continue
			}
			w.out = append(w.out, w.shape.body[s.start:s.end]...)
			w.labels = append(w.labels, label{})
		case closing:
			w.close()
		case jump:
			w.jump(r, s.target)
		case unwind:
			w.branch(s.opcode, label{kind: unwindLabel})
			if s.final {
				w.branch(wasm.Br, label{kind: trapLabel})
			}
		default:
			w.out = append(w.out, w.shape.body[s.start:s.end]...)
		}
	}
	switch {
	case !p.falls:
	case r+1 < len(w.shape.pieces):
		w.jump(r, r+1)
	default:
		w.out = append(w.out, wasm.Unreachable)
	}
}

// conditionalJump writes a br_if for "if jump end". It reports false if the steps begin with anything else.
func (w *writer) conditionalJump(from int, steps []step) bool {
	if len(steps) < 3 || steps[0].opcode != wasm.If || steps[1].kind != jump || steps[2].kind != closing {
		return false
	}
	node, pcB := w.route(from, steps[1].target)
	if pcB > 0 {
		return false
	}
	l, _ := w.labelOf(from, node) // there always is one from the middle of a piece
	w.branch(wasm.BrIf, l)
	return true
}

// dispatch writes a branch on PC_B. Fresh calls and loop iterations take only the first comparison.
func (w *writer) dispatch(node int, d dispatch) {
	fresh, _ := w.labelOf(node, d.fresh)
	otherwise := fresh
	if d.traps {
		otherwise = label{kind: trapLabel}
	}
	w.out = append(w.out, wasm.LocalGet, 0, wasm.I32Eqz)
	w.branch(wasm.BrIf, fresh)

	var labels []label // from PC_B low on
	low := 0
	for pcB, r := range w.shape.entries {
		if next, ok := d.to[r]; ok && pcB > 0 {
			if labels == nil {
				low = pcB
			}
			for low+len(labels) < pcB {
				labels = append(labels, otherwise)
			}
			l, _ := w.labelOf(node, next)
			labels = append(labels, l)
		}
	}
	w.out = append(w.out, wasm.LocalGet, 0)
	if low > 0 {
		w.out = append(wasm.AppendSigned(append(w.out, wasm.I32Const), int64(low)), wasm.I32Sub)
	}
	w.out = wasm.AppendU32(append(w.out, wasm.BrTable), len(labels))
	for _, l := range append(labels, otherwise) {
		w.out = wasm.AppendU32(w.out, w.depth(l))
	}
}
