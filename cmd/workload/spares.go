package main

import (
	"context"
	"math/rand/v2"
	"net"
	"time"
)

// sparePoll is the pause between two attempts to connect to a spare, and spareTimeout the limit of one.
const sparePoll, spareTimeout = 100 * time.Millisecond, time.Second

// spares knows which nodes have not started yet. No client calls such a node, as no operator lists one. A process
// finds out as a load balancer does: a spare has started once it accepts a connection. The zero value has no spares.
type spares struct {
	// first is the index of the first spare. started has a channel for it and each later node, which is closed when
	// that node has started.
	first   int
	started []chan struct{}
}

func newSpares(first, count int) spares {
	s := spares{first: first}
	for range count {
		s.started = append(s.started, make(chan struct{}))
	}
	return s
}

// absent reports whether a node is a spare that has not started.
func (s spares) absent(node int) bool {
	return len(s.started) > 0 && node >= s.first && !isClosed(s.started[node-s.first])
}

// watchSpares tries to connect to each spare until that succeeds or ctx ends. start starts a goroutine.
func (p process) watchSpares(ctx context.Context, start func(func())) {
	dial := p.dial
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}
	for i := range p.spares.started {
		host := p.hosts()[p.spares.first+i]
		start(func() {
			poll(ctx, func() bool {
				attempt, cancel := context.WithTimeout(ctx, spareTimeout)
				defer cancel()
				connection, err := dial(attempt, "tcp", host)
				if err == nil {
					connection.Close()
					close(p.spares.started[i])
				}
				return err == nil
			})
		})
	}
}

// poll calls done after each sparePoll until it returns true, or ctx ends.
func poll(ctx context.Context, done func() bool) {
	for !done() {
		select {
		case <-time.After(sparePoll):
		case <-ctx.Done():
			return
		}
	}
}

// members returns the number of nodes that run from the start. They are the first ones.
func (p process) members() int { return len(p.nodes) - len(p.spares.started) }

// nodeFrom returns the first available node, from an index on. The first node follows the last.
func (w *worker) nodeFrom(node int) int {
	for w.unavailable(node % len(w.nodes)) {
		node++
	}
	return node % len(w.nodes)
}

// anyNode draws an available node.
func (w *worker) anyNode() int { return drawNode(w.random, len(w.nodes), w.unavailable) }

// drawNode returns one of n nodes that is not excluded. There must be one.
func drawNode(random *rand.Rand, n int, excluded func(node int) bool) int {
	for {
		if node := random.IntN(n); !excluded(node) {
			return node
		}
	}
}
