package clients

import (
	"context"
	"math/rand/v2"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// consumer subscribes to shared services in a series of sessions, each with a new connection or socket. A session has
// up to three subscriptions, and ends them one by one. It ends with or without unsubscribing.
type consumer struct {
	*worker.Worker
	shared shared
	number int
}

// work runs sessions until one lasts to the end.
func (c *consumer) work(ctx context.Context) {
	at := c.Load.WarmUp + c.Jitter(2*time.Second)
	for c.Until(ctx, c.At(at)) {
		if err := c.session(ctx); err != nil {
			c.History.Abort(err)
		}
		at = c.Elapsed() + c.Jitter(time.Second/4)
	}
}

// session subscribes, waits and leaves. It stays until ctx ends if the clients have stopped by then.
func (c *consumer) session(ctx context.Context) error {
	services := c.shared.in(draw.OneOf(c.Random, c.shared.services...).Namespace)
	c.Random.Shuffle(len(services), func(i, j int) { services[i], services[j] = services[j], services[i] })
	if err := c.open(services[0].Namespace); err != nil {
		return err
	}
	services = services[:min(len(services), 1+c.Random.IntN(3))]
	if c.GRPC != nil && c.Load.Variety.Repeats && !c.subscribeBefore(ctx, services) {
		c.Disconnect() // that request could still replace a later subscription
		return nil
	}
	var subscriptions []*worker.Subscription
	for _, service := range services {
		f := service.subscription()
		f.Filter.Clusters = drawClusters(c.Random)
		if c.Load.Variety.Basic {
			f.Filter = model.Filter{}
		}
		if c.Driven != nil {
			f.Stalls = drawStalls(c.Random)
		}
		c.Subscribe(ctx, f)
		defer f.StopWatch()
		subscriptions = append(subscriptions, f)
	}
	if c.GRPC != nil && !c.Load.Variety.Basic {
		selectSome(ctx, c.Worker, services[0])
		listServices(ctx, c.Worker, services[0].Service, c.Load.Variety.Extremes)
	}
	mean := draw.OneOf(c.Random, 8*time.Second, 15*time.Second, 45*time.Second)
	switch {
	case c.number%3 == 0: // it outlasts every lease
		mean = time.Hour
	case c.number%6 == 2: // it makes many reconnects
		mean = draw.OneOf(c.Random, time.Second/4, time.Second/2, time.Second)
	}
	for i, f := range subscriptions {
		end, working := worker.Active(c.Load, c.Elapsed()+c.Jitter(mean)/time.Duration(len(subscriptions)))
		if !working || !c.Until(ctx, c.At(end)) {
			<-ctx.Done()
			return nil
		}
		c.Unsubscribe(ctx, f, i+1 < len(subscriptions) || c.Random.IntN(2) == 0)
	}
	c.Disconnect()
	return nil
}

// open opens the connection or the socket of a session, to a node that the seed chooses.
func (c *consumer) open(namespace string) error {
	node := c.AnyNode()
	c.Preferred = node
	if c.Driven != nil {
		return c.Redrive()
	}
	if c.UsesGRPC() && c.Random.IntN(3) > 0 {
		return c.Connect(namespace, nil)
	}
	return c.PollFrom(node)
}

// drawStalls draws a watch's Stalls. A subscriber that is busy with its first list resumes from an old revision.
func drawStalls(random *rand.Rand) []time.Duration {
	stalls := make([]time.Duration, draw.OneOf(random, 0, 1, 1, 2))
	for i := range stalls {
		stalls[i] = draw.OneOf[time.Duration](random, 500, 2000, 6000) * time.Millisecond
	}
	return stalls
}
