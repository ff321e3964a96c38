package worker

import (
	"math/rand/v2"
	"sync/atomic"

	"muster/cmd/workload/internal/draw"
	"muster/model"
)

// NodeFrom returns the first available node, from an index on. The first node follows the last.
func (w *Worker) NodeFrom(node int) int {
	for w.unavailable(node % len(w.Nodes)) {
		node++
	}
	return node % len(w.Nodes)
}

// AnyNode draws an available node.
func (w *Worker) AnyNode() int { return drawNode(w.Random, len(w.Nodes), w.unavailable) }

// drawNode returns one of n nodes that is not excluded. There must be one.
func drawNode(random *rand.Rand, n int, excluded func(node int) bool) int {
	for {
		if node := random.IntN(n); !excluded(node) {
			return node
		}
	}
}

// MayRoam draws whether the client changes its node without a failure; see model.Load.RandomNodes.
func (w *Worker) MayRoam() {
	isDrawn := w.Load.Variety.Roaming && draw.Stream(w.seed, "roaming of "+w.Name).IntN(2) == 0
	w.roams = (w.Load.RandomNodes || isDrawn) && !w.UsesGRPC()
}

// Drained says of each node whether an operator has taken it out of the load balancer. A drained node gets no new
// request or connection from the clients behind the balancer. Observers, probes and scripts go to the nodes directly.
//
// The balancer is otherwise invisible: a client stays with a node that works, as on a connection that is kept alive. So
// a plan differs from the same plan without its drains only from the first of them on.
type Drained []atomic.Bool

// isDrained reports whether the client must avoid a node. It need not if no other node has started.
func (w *Worker) isDrained(node int) bool {
	if w.Drained == nil || !w.Drained[node].Load() {
		return false
	}
	for other := range w.Drained {
		if !w.Drained[other].Load() && !w.Cluster.Spares.Absent(other) {
			return true
		}
	}
	return false
}

// unavailable reports whether a node is drained, or has not started.
func (w *Worker) unavailable(node int) bool {
	return w.Cluster.Spares.Absent(node) || w.isDrained(node)
}

// undrained returns a node, or the next one if it is drained. That one then also replaces it as the preferred node.
func (w *Worker) undrained(node int) int {
	if !w.isDrained(node) {
		return node
	}
	next := w.NodeFrom(node)
	if node == w.Preferred {
		w.Preferred = next
	}
	return next
}

// needsSameNode reports whether a driver's operation belongs to a session or to an instance that lives at one node.
// Like a gRPC connection, these stay with a drained node until it fails.
func (w *Worker) needsSameNode(operation model.Record) bool {
	if w.Driven == nil {
		return false
	}
	ofBoundInstance := w.Driven.Bound && operation.Ephemeral && operation.Instance != nil
	return w.Driven.Session || ofBoundInstance
}
