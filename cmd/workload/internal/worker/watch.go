package worker

import (
	"context"
	"sync/atomic"
	"time"

	"muster/cmd/workload/internal/protocol"
	"muster/model"
	"muster/registries"
)

// Follow records each list of an ephemeral service that the worker's driver delivers, until ctx ends. Unlike Subscribe,
// it fails over as the worker's requests do: a watch that ends counts as a failure.
func (w *Worker) Follow(ctx context.Context, service model.Service) {
	for {
		node := w.undrained(w.Preferred)
		var served atomic.Bool
		err := w.Driven.WatchAll(ctx, node, service, func(list registries.Listing) {
			served.Store(true)
			w.Learned(node, service, true, protocol.ByAddress(list.Instances), list.Skipped...)
		})
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			w.Unserved(w.Nodes[node], service, err)
		}
		if served.Load() {
			w.failures = 0
		}
		w.MoveOn()
		if !w.Until(ctx, w.RetryAt(RetryDelay)) {
			return
		}
	}
}

// awayFor is how long a watch that returns stays at another node, before it asks whether its own answers again.
const awayFor = 3 * time.Second

// startWatch follows a service through the driver, until s.stop is called or ctx ends. A worker's watches run at the
// same time, so each chooses its own nodes.
func (w *Worker) startWatch(ctx context.Context, s *Subscription) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	s.stop = func() { // the client may be closed next
		cancel()
		<-done
	}
	driven, home := w.Driven, w.Preferred
	go func() {
		defer close(done)
		defer s.end()
		for node := home; ctx.Err() == nil; {
			watch, leave := context.WithCancel(ctx)
			if s.Returns && node != home {
				go func() {
					defer leave()
					w.awaitNode(watch, driven, home, s.Service)
				}()
			}
			at := node
			err := driven.Watch(watch, at, s.Service, func(list []model.Instance) { w.receive(watch, at, s, list) })
			left := watch.Err() != nil
			leave()
			if left {
				node = home
				continue
			}
			if err != nil {
				w.Unserved(w.Nodes[node], s.Service, err)
			}
			node = w.NodeFrom(node + 1)
			w.Until(ctx, time.Now().Add(RetryDelay))
		}
	}()
}

// awaitNode waits until a node lists a service, or ctx ends. It records nothing.
func (w *Worker) awaitNode(ctx context.Context, driven *protocol.Driven, node int, service model.Service) {
	list := model.Record{Call: model.Query, Service: service, Read: model.ReadLocal}
	for w.Until(ctx, time.Now().Add(awayFor)) {
		if _, answer := driven.Do(ctx, node, list); answer.Outcome == model.OK {
			return
		}
	}
}

// catchUp is the time that a subscriber takes after a stall to read the lists that have queued up.
const catchUp = time.Second

// receive records a list of the watch with the context ctx, or stalls. Nothing is owed to a subscriber that does not
// read, so the history has no subscription until it has caught up:
//
//	lists     a   b                c d       e
//	client        |---- stall ----|-catchUp-|
//	history   a   unsubscribed              subscribed, d, e
func (w *Worker) receive(ctx context.Context, node int, s *Subscription, list []model.Instance) {
	list = protocol.ByAddress(list)
	record := func() {
		if ctx.Err() == nil {
			w.Learned(node, s.Service, s.Ephemeral, list)
		}
	}
	if stall := w.recordOrStall(s, record); stall > 0 {
		time.AfterFunc(stall+catchUp, func() { w.endStall(s) })
		w.Until(ctx, time.Now().Add(stall))
	}
}

// recordOrStall calls record, or keeps it for the end of a stall. It returns the length of a stall that begins now.
func (w *Worker) recordOrStall(s *Subscription, record func()) (stall time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.ended:
	case s.held != nil:
		s.held = record
	case len(s.Stalls) > 0:
		stall, s.Stalls, s.held = s.Stalls[0], s.Stalls[1:], record
		w.announce(model.Unsubscribed, s)
	default:
		record()
	}
	return stall
}

// endStall resumes a subscription in the history, with its latest list.
func (w *Worker) endStall(s *Subscription) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.ended {
		w.announce(model.Subscribed, s)
		s.held()
	}
	s.held = nil
}
