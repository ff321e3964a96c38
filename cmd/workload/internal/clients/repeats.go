package clients

import (
	"context"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// This file holds what clients do with model.Variety.Repeats.

// repeats draws whether a client's next request repeats or undoes an earlier one.
func repeats(w *worker.Worker) bool { return w.Load.Variety.Repeats && w.Random.IntN(3) == 0 }

// writeAgain registers an instance as it is, after up to two deregistrations. Each request goes to any node, which may
// not have the previous one yet.
func (p *provider) writeAgain(ctx context.Context, o *offer) {
	for _, call := range []model.Call{model.Deregister, model.Deregister, model.Register}[p.Random.IntN(3):] {
		if p.free(o) {
			p.Preferred = p.AnyNode()
			p.write(ctx, o, call)
		}
	}
}

// writeAgain repeats the registration that was just acknowledged, and reads it. Another rival may have replaced it
// already, which this rival's node need not know yet.
func (r *rival) writeAgain(ctx context.Context, registration model.Record) model.Phase {
	r.Until(ctx, time.Now().Add(draw.OneOf(r.Random, 0, r.Jitter(worker.RetryDelay/5))))
	outcome := r.Ask(ctx, r.Preferred, registration).Outcome
	r.repeatOpen = outcome == model.Unknown
	if outcome == model.OK {
		r.read(ctx)
	}
	return outcome
}

// subscribeBefore makes earlier subscriptions on the consumer's connection, with any filter. It ends some, and leaves
// the others to be replaced. It reports whether all its requests have succeeded.
func (c *consumer) subscribeBefore(ctx context.Context, services []sharedService) bool {
	for _, service := range services {
		clusters := drawClusters(c.Random)
		answer := c.GRPC.Subscribe(ctx, service.Service, clusters, nil)
		c.GRPC.Forget(service.Service, clusters)
		if answer.Outcome == model.OK && c.Random.IntN(3) == 0 {
			answer = c.GRPC.Unsubscribe(ctx, service.Service, clusters)
		}
		if answer.Outcome != model.OK {
			return false
		}
	}
	return true
}
