package clients

import (
	"context"
	"slices"
	"time"

	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// observer polls all services at one node, so that checkers can follow that node's view. It asks for each list as a
// client does. A server's claim that a list is unchanged never replaces a poll, since that server is under test.
type observer struct {
	*worker.Worker
	ephemeral, persistent []model.Service
	load                  model.Load
	first                 time.Duration
	// calls, if not nil, has services that it lists from the first roll call on.
	calls *rollCalls
	// listsCalls is set once those are among its own. rounds counts the rounds so far.
	listsCalls bool
	rounds     int
}

// idleRounds is the number of rounds in which an observer lists an idle service of the roll calls once.
const idleRounds = 5

// joinObservers adds an observer for each node. It lists the given services, and those of scripts and roll calls.
func (r *roster) joinObservers(ephemeral, persistent []model.Service, calls *rollCalls) {
	ephemeral = r.Services().WithScripted(ephemeral, true)
	persistent = r.Services().WithScripted(persistent, false)
	r.joinAtEachNode("observer-", r.observerTimeout(), func(w *worker.Worker) (actor, error) {
		// Stagger the observers, so that one of them sees a fault soon.
		turn := r.Load.ObserveInterval * time.Duration(w.Preferred) / time.Duration(len(w.Nodes))
		return &observer{
			Worker: w, ephemeral: ephemeral, persistent: persistent, load: r.Load, first: r.Load.WarmUp + turn,
			calls: calls,
		}, nil
	})
}

// observerTimeout returns the timeout of a client that reads once in each ObserveInterval.
func (r *roster) observerTimeout() time.Duration { return min(r.Load.Timeout, r.Load.ObserveInterval) }

func (o *observer) work(ctx context.Context) {
	o.Repeat(ctx, o.first, o.load.ObserveIntervalAt, o.observe)
}

// observe lists each service once. It ends the round early if the node does not answer.
func (o *observer) observe(ctx context.Context) {
	if o.calls != nil && !o.listsCalls && o.calls.hasBegun() {
		o.ephemeral = slices.Concat(o.ephemeral, o.calls.ephemeral)
		o.persistent = slices.Concat(o.persistent, o.calls.persistent)
		o.listsCalls = true
	}
	o.rounds++
	if o.observeKind(ctx, o.ephemeral, true) {
		o.observeKind(ctx, o.persistent, false)
	}
}

// observeKind lists those of some services that are due, and reports whether the node has answered.
func (o *observer) observeKind(ctx context.Context, services []model.Service, ephemeral bool) bool {
	due := services
	if o.listsCalls && o.rounds%idleRounds != 0 {
		due = slices.DeleteFunc(slices.Clone(due), o.calls.isIdle)
	}
	for _, service := range due {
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
	c.Repeat(ctx, c.from, func(time.Duration) time.Duration { return c.interval }, c.do)
}
