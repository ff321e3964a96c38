package restructure

import (
	"runtime"
	"sync"
	"sync/atomic"
)

// rewriter rewrites one function after another. It reuses its buffers, since a large program has ten million
// instructions.
type rewriter struct {
	code         // the function so far
	err    error // from decoding it
	blocks []block

	buffer []byte // for simplify
	shape  shape  // for takeApart
	stats  Stats
}

// set makes a body the current one.
func (r *rewriter) set(body []byte) { r.code, r.err = decodeBodyInto(r.instructions[:0], body) }

// rewrite replaces each function with the body that change leaves in its rewriter. It calls change concurrently.
func (m *module) rewrite(change func(r *rewriter, function int)) Stats {
	rewriters := make([]rewriter, runtime.GOMAXPROCS(0))
	blocks := m.takeBlocks()
	var next atomic.Int64
	var group sync.WaitGroup
	for i := range rewriters {
		r := &rewriters[i]
		group.Go(func() {
			for function := int(next.Add(1) - 1); function < len(m.Bodies); function = int(next.Add(1) - 1) {
				r.set(m.Bodies[function])
				r.blocks = decodeBlocks(r.blocks[:0], blocks[function], len(r.body))
				change(r, function)
				m.Bodies[function], blocks[function] = r.body, encodeBlocks(r.blocks)
			}
		})
	}
	group.Wait()

	m.StoreBodies()
	m.storeBlocks(blocks)
	stats := Stats{Functions: len(m.Bodies)}
	for _, r := range rewriters {
		stats.Structured += r.stats.Structured
		stats.Straight += r.stats.Straight
		stats.Left += r.stats.Left
	}
	return stats
}
