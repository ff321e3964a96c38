package protocol

import (
	"context"
	"time"

	"muster/model/sleep"
)

// sparePoll is the pause between two attempts to connect to a spare, and spareTimeout the limit of one.
const sparePoll, spareTimeout = 100 * time.Millisecond, time.Second

// Spares knows which nodes have not started yet. No client calls such a node, as no operator lists one. A process
// finds out as a load balancer does: a spare has started once it accepts a connection. The zero value has no spares.
type Spares struct {
	// first is the index of the first spare. started has a channel for it and each later node, which is closed when
	// that node has started.
	first   int
	started []chan struct{}
}

// NewSpares returns count spares, from the node with the index first on.
func NewSpares(first, count int) Spares {
	s := Spares{first: first}
	for range count {
		s.started = append(s.started, make(chan struct{}))
	}
	return s
}

// Started returns a channel that is closed once a spare has started.
func (s Spares) Started(spare int) <-chan struct{} { return s.started[spare-s.first] }

// Absent reports whether a node is a spare that has not started.
func (s Spares) Absent(node int) bool {
	if len(s.started) == 0 || node < s.first {
		return false
	}
	select {
	case <-s.Started(node):
		return false
	default:
		return true
	}
}

// Members returns the number of nodes that run from the start. They are the first ones.
func (c Cluster) Members() int { return len(c.Nodes) - len(c.Spares.started) }

// WatchSpares tries to connect to each spare until that succeeds or ctx ends. start starts a goroutine.
func (c Cluster) WatchSpares(ctx context.Context, start func(func())) {
	dial := c.Dialer()
	for i, started := range c.Spares.started {
		host := c.Hosts()[c.Spares.first+i]
		start(func() {
			for again := true; again; again = sleep.For(ctx, sparePoll) {
				attempt, cancel := context.WithTimeout(ctx, spareTimeout)
				connection, err := dial(attempt, "tcp", host)
				cancel()
				if err == nil {
					connection.Close()
					close(started)
					return
				}
			}
		})
	}
}
