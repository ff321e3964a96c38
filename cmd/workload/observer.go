package main

import (
	"context"
	"slices"
	"time"

	"muster/model"
)

// observer polls all services at one node, so that checkers can follow that node's view.
type observer struct {
	*worker
	ephemeral, persistent []model.Service
	load                  model.Load
	first                 time.Duration
	// calls, if not nil, has services that it lists from the first roll call on.
	calls *rollCalls
}

func newObserver(w *worker, load model.Load, ephemeral, persistent []model.Service) *observer {
	// Stagger the observers, so that one of them sees a fault soon.
	turn := load.ObserveInterval * time.Duration(w.preferred) / time.Duration(len(w.nodes))
	return &observer{worker: w, ephemeral: ephemeral, persistent: persistent, load: load, first: load.WarmUp + turn}
}

// withScripted adds the services in which scripted clients register instances of one kind.
func (p process) withScripted(services []model.Service, ephemeral bool) []model.Service {
	services = slices.Clone(services)
	for _, script := range p.load.Scripted {
		service := p.named(script.Service)
		if script.Ephemeral == ephemeral && does(script, model.Register) && !slices.Contains(services, service) {
			services = append(services, service)
		}
	}
	return services
}

func (o *observer) work(ctx context.Context) {
	o.repeat(ctx, o.first, o.load.ObserveIntervalAt, o.observe)
}

// observe lists each service once. It ends the round early if the node does not answer.
func (o *observer) observe(ctx context.Context) {
	if o.calls != nil && o.calls.hasBegun() {
		o.ephemeral = slices.Concat(o.ephemeral, o.calls.ephemeral)
		o.persistent = slices.Concat(o.persistent, o.calls.persistent)
		o.calls = nil
	}
	for _, kind := range []struct {
		ephemeral bool
		services  []model.Service
	}{{true, o.ephemeral}, {false, o.persistent}} {
		for _, service := range kind.services {
			answer := o.ask(ctx, o.preferred, model.Record{
				Call: model.Observe, Service: service, Ephemeral: kind.ephemeral,
			})
			if ctx.Err() != nil || answer.Outcome != model.OK && answer.Status == 0 {
				return
			}
		}
	}
}

// periodic is a client that does one thing at an interval, from a time after the start on.
type periodic struct {
	*worker
	from, interval time.Duration
	do             func(context.Context)
}

func (c periodic) work(ctx context.Context) {
	c.repeat(ctx, c.from, func(time.Duration) time.Duration { return c.interval }, c.do)
}

// repeat calls do in rounds, from a time after the start on. It skips the rounds that it misses because of a slow node.
func (w *worker) repeat(
	ctx context.Context, from time.Duration, intervalAt func(time.Duration) time.Duration, do func(context.Context),
) {
	for round := from; w.until(ctx, w.at(round)); {
		do(ctx)
		for now := time.Since(w.began); round <= now; {
			round += intervalAt(round)
		}
	}
}
