package clients

import (
	"context"
	"time"

	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// observer polls all services at one node, so that checkers can follow that node's view. It asks for each list as a
// client does. A server's claim that a list is unchanged never replaces a poll, since that server is under test.
type observer struct {
	*worker.Worker
	ephemeral, persistent []model.Service
}

// joinObservers adds an observer for each node. It lists the given services, and those of scripts.
func (r *roster) joinObservers(ephemeral, persistent []model.Service) {
	ephemeral = r.Services().WithScripted(ephemeral, true)
	persistent = r.Services().WithScripted(persistent, false)
	r.joinAtEachNode("observer-", r.observerTimeout(), func(w *worker.Worker) (actor, error) {
		// Stagger the observers, so that one of them sees a fault soon.
		turn := r.Load.ObserveInterval * time.Duration(w.Preferred) / time.Duration(len(w.Nodes))
		o := &observer{w, ephemeral, persistent}
		return periodic{w, r.Load.WarmUp + turn, r.Load.ObserveInterval, o.observe}, nil
	})
}

// observerTimeout returns the timeout of a client that reads once in each ObserveInterval.
func (r *roster) observerTimeout() time.Duration { return min(r.Load.Timeout, r.Load.ObserveInterval) }

// observe lists each service once. It ends the round early if the node does not answer.
func (o *observer) observe(ctx context.Context) {
	if o.observeKind(ctx, o.ephemeral, true) {
		o.observeKind(ctx, o.persistent, false)
	}
}

// observeKind lists some services, and reports whether the node has answered.
func (o *observer) observeKind(ctx context.Context, services []model.Service, ephemeral bool) bool {
	for _, service := range services {
		answer := o.Ask(ctx, o.Preferred, model.Record{Call: model.Observe, Service: service, Ephemeral: ephemeral})
		isSilent := answer.Outcome != model.OK && answer.Status == 0
		if isSilent || ctx.Err() != nil {
			return false
		}
	}
	return true
}

// periodic is a client that does one thing at an interval, from a time after the start on.
type periodic struct {
	*worker.Worker
	from, interval time.Duration
	do             func(context.Context)
}

func (c periodic) work(ctx context.Context) {
	c.Repeat(ctx, c.from, c.interval, c.do)
}
