package worker

import (
	"context"
	"sync"
	"time"

	"muster/model"
	"muster/nodes/client/connected"
	"muster/nodes/client/polling"
)

// Subscription is a subscription whose beginning, lists and end are recorded.
type Subscription struct {
	Service   model.Service
	Ephemeral bool
	Filter    model.Filter
	// Returns makes a driver's watch keep trying its first node.
	Returns bool
	// Stalls holds for how long the subscriber is busy with each of the next lists of a driver's watch.
	Stalls []time.Duration

	// mu orders pushes with the end of the subscription.
	mu    sync.Mutex
	ended bool
	// stop ends a driver's watch.
	stop func()
	// held records the latest list. It is nil except during a stall.
	held func()
}

// Subscribe starts a subscription through the worker's driver, poller or gRPC connection. Each retries by itself.
func (w *Worker) Subscribe(ctx context.Context, s *Subscription) {
	w.announce(model.Subscribed, s)
	if w.Driven != nil {
		w.startWatch(ctx, s)
		return
	}
	pushed := func(node int, instances []model.Instance) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if !s.ended {
			w.Learned(node, s.Service, s.Ephemeral, instances)
		}
	}
	if w.Poller != nil {
		w.Poller.Subscribe(ctx, s.Service, s.Filter.Clusters, func(u polling.Update) { pushed(u.Node, u.Instances) })
		return
	}
	w.GRPC.Subscribe(ctx, s.Service, s.Filter.Clusters, func(u connected.Update) { pushed(u.Server, u.Instances) })
}

// Unsubscribe ends a subscription. Unless orderly is true, the registry only notices when the session ends.
func (w *Worker) Unsubscribe(ctx context.Context, s *Subscription, orderly bool) {
	s.end()
	w.announce(model.Unsubscribed, s)
	switch {
	case w.Driven != nil:
		s.stop()
	case w.Poller != nil:
		w.Poller.Unsubscribe(s.Service, s.Filter.Clusters)
	case orderly:
		w.GRPC.Unsubscribe(ctx, s.Service, s.Filter.Clusters)
	}
}

// StopWatch ends a driver's watch and waits for it, so that the client may be closed. It records nothing, and does
// nothing for a subscription over another protocol.
func (s *Subscription) StopWatch() {
	if s.stop != nil {
		s.stop()
	}
}

func (w *Worker) announce(call model.Call, s *Subscription) {
	event := model.Record{Call: call, Service: s.Service, Ephemeral: s.Ephemeral, Filter: s.Filter}
	if w.GRPC != nil {
		node, _ := w.GRPC.Server()
		event.Node = w.Nodes[node]
	}
	w.Event(event)
}

// end stops the recording of a subscription.
func (s *Subscription) end() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = true
}
