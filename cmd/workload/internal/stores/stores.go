// Package stores holds the clients of a key-value store or a stream (model.Load.Store). They know nothing about any
// particular server or bug.
package stores

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/history"
	"muster/model"
	"muster/model/sleep"
	"muster/registries/store"
)

// name is the bucket or the stream that all clients use.
const name = "orders"

// Config describes the clients of a process.
type Config struct {
	// Nodes and Addresses hold the name and the address of each server.
	Nodes, Addresses []string
	Connect          store.Connect
	Load             model.Load
	Seed             uint64
	History          *history.Printer
}

// workload is the state that all clients share.
type workload struct {
	Config
	began time.Time
	// servers holds one connection per server, for the clients that choose their server themselves.
	servers []store.Client
	// prepared is closed once the store exists.
	prepared chan struct{}
	announce sync.Once
}

// role is a kind of client.
type role struct {
	name  string
	count int
	work  func(*worker, context.Context)
	// roams is set if each client has its own connection, on which the library chooses the server.
	roams bool
}

// Run runs the clients until ctx ends. It returns an error if one cannot start.
func (c Config) Run(ctx context.Context) error {
	p := &workload{Config: c, began: time.Now(), prepared: make(chan struct{})}
	for i, node := range p.Nodes {
		server, err := p.Connect(node, p.Addresses[i:i+1], p.Load)
		if err != nil {
			return fmt.Errorf("%s: %w", node, err)
		}
		p.servers = append(p.servers, server)
	}
	var working sync.WaitGroup
	defer working.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, role := range p.roles() {
		for i := range role.count {
			w, err := p.join(role, i)
			if err != nil {
				return fmt.Errorf("%s: %w", w.name, err)
			}
			working.Go(func() { role.work(w, ctx) })
		}
	}
	p.startOperators(ctx, working.Go)
	for sleep.For(ctx, time.Hour) { // without a timer, the runtime would report a deadlock once all clients are done
	}
	return nil
}

func (p *workload) roles() []role {
	var readers, compactors int
	if p.Load.ObserveInterval > 0 {
		readers = len(p.Nodes)
	}
	if p.Load.CompactInterval > 0 {
		compactors = 1
	}
	return []role{
		{store.Writer, p.Load.PersistentClients, (*worker).write, true},
		{"reader", readers, (*worker).read, true},
		{"inspector", readers, (*worker).inspect, false},
		{"compactor", compactors, (*worker).compact, true},
		{"holder", p.Load.EphemeralClients, (*worker).hold, false},
		{"watcher", p.Load.Subscribers, (*worker).watch, false},
	}
}

// join returns the connected client of a role with a number, counted from 0.
func (p *workload) join(role role, number int) (w *worker, err error) {
	w = p.newWorker(role.name, number)
	w.client = p.servers[w.at]
	if role.roams {
		w.client, err = p.Connect(w.name, slices.Concat(p.Addresses[w.at:], p.Addresses[:w.at]), p.Load)
	}
	return w, err
}

// newWorker returns a client without a connection. Preferred servers are assigned round-robin.
func (p *workload) newWorker(role string, number int) *worker {
	name := fmt.Sprintf("%s%d", role, number+1)
	return &worker{
		workload: p, name: name, number: number, at: number % len(p.Nodes), random: draw.Stream(p.Seed, name),
	}
}

// awaitStore waits until the store exists. It returns false if ctx ends first.
func (p *workload) awaitStore(ctx context.Context) bool {
	select {
	case <-p.prepared:
		return true
	case <-ctx.Done():
		return false
	}
}
