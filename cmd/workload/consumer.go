package main

import (
	"context"
	"sync"
	"time"

	"muster/model"
	"muster/nodes/client/beating"
	"muster/nodes/client/connected"
)

// steadyPoll is how often a consumer renews a UDP subscription. The shortest lease, that of Nacos 1.x, is 10 s.
const steadyPoll = 9 * time.Second

// consumer subscribes to shared services in a series of sessions, each with a new connection or socket. A session has
// up to three subscriptions, and ends them one by one. It ends with or without unsubscribing.
type consumer struct {
	*worker
	shared shared
	number int
}

// following is a subscription of a session.
type following struct {
	sharedService
	filter model.Filter
	// mu orders pushes with the end of the subscription.
	mu    sync.Mutex
	ended bool
	// The remaining fields are for a driver's watch. stop ends it. If returns is set, it keeps trying its first node.
	stop    func()
	returns bool
	// stalls holds for how long the subscriber is busy with each of its next lists.
	stalls []time.Duration
	// held records the latest list. It is nil except during a stall.
	held func()
}

// work runs sessions until one lasts to the end.
func (c *consumer) work(ctx context.Context) {
	at := c.shared.load.WarmUp + c.jitter(2*time.Second)
	for c.until(ctx, c.at(at)) {
		if err := c.session(ctx); err != nil {
			c.history.failed(err)
		}
		at = time.Since(c.began) + c.jitter(time.Second/4)
	}
}

// session subscribes, waits and leaves. It stays until ctx ends if the clients have stopped by then.
func (c *consumer) session(ctx context.Context) error {
	services := c.shared.in(oneOf(c.random, c.shared.services...).Namespace)
	c.random.Shuffle(len(services), func(i, j int) { services[i], services[j] = services[j], services[i] })
	if err := c.open(services[0].Namespace); err != nil {
		return err
	}
	services = services[:min(len(services), 1+c.random.IntN(3))]
	if c.connection != nil && c.shared.load.Variety.Repeats && !c.subscribeBefore(ctx, services) {
		c.close() // that request could still replace a later subscription
		c.connection = nil
		return nil
	}
	var subscriptions []*following
	for _, service := range services {
		f := &following{sharedService: service, filter: model.Filter{Clusters: drawClusters(c.random)}}
		if c.shared.load.Variety.Basic {
			f.filter = model.Filter{}
		}
		if c.foreign != nil {
			f.stalls = drawStalls(c.random)
		}
		c.subscribe(ctx, f)
		if f.stop != nil {
			defer f.stop()
		}
		subscriptions = append(subscriptions, f)
	}
	if c.connection != nil && !c.shared.load.Variety.Basic {
		c.selectSome(ctx, services[0])
		c.listServices(ctx, services[0].Service, c.shared.load.Variety.Extremes)
	}
	mean := oneOf(c.random, 8*time.Second, 15*time.Second, 45*time.Second)
	switch {
	case c.number%3 == 0: // it outlasts every lease
		mean = time.Hour
	case c.number%6 == 2: // it makes many reconnects
		mean = oneOf(c.random, time.Second/4, time.Second/2, time.Second)
	}
	for i, f := range subscriptions {
		end, working := active(c.shared.load, time.Since(c.began)+c.jitter(mean)/time.Duration(len(subscriptions)))
		if !working || !c.until(ctx, c.at(end)) {
			<-ctx.Done()
			return nil
		}
		c.unsubscribe(ctx, f, i+1 < len(subscriptions) || c.random.IntN(2) == 0)
	}
	c.close()
	c.connection, c.asking = nil, nil
	return nil
}

// open opens the connection or the socket of a session, to a node that the seed chooses.
func (c *consumer) open(namespace string) (err error) {
	node := c.anyNode()
	c.preferred = node
	if c.foreign != nil {
		c.foreign.Close()
		return c.shared.drive(c.worker, c.foreign.timeout)
	}
	if c.shared.overGRPC(c.worker) && c.random.IntN(3) > 0 {
		return c.shared.connect(c.worker, namespace, nil)
	}
	c.asking, err = c.shared.polling(c.worker, beating.Options{Steady: steadyPoll, Draw: func(int) int { return node }})
	return err
}

// subscribe starts a subscription. Both kinds of client retry by themselves.
func (w *worker) subscribe(ctx context.Context, f *following) {
	w.announce(model.Subscribed, f)
	if w.foreign != nil {
		w.startWatch(ctx, f)
		return
	}
	pushed := func(node int, instances []model.Instance) {
		f.mu.Lock()
		defer f.mu.Unlock()
		if !f.ended {
			w.learned(node, f.Service, f.ephemeral, instances)
		}
	}
	if w.asking != nil {
		w.asking.Subscribe(ctx, f.Service, f.filter.Clusters, func(u beating.Update) { pushed(u.Node, u.Instances) })
		return
	}
	w.connection.Subscribe(ctx, f.Service, f.filter.Clusters, func(u connected.Update) {
		pushed(u.Server, u.Instances)
	})
}

// followOwn subscribes to a service on the connection that holds the client's instances, if the load asks for that. It
// returns the function that ends the subscription in the history, but not at the registry.
func (w *worker) followOwn(ctx context.Context, load model.Load, service sharedService) (end func()) {
	if !load.Variety.Subscribing || w.connection == nil {
		return func() {}
	}
	f := &following{sharedService: service}
	w.subscribe(ctx, f)
	return sync.OnceFunc(func() { w.unsubscribe(ctx, f, false) })
}

// unsubscribe ends a subscription. Unless orderly is true, the registry only notices when the session ends.
func (w *worker) unsubscribe(ctx context.Context, f *following, orderly bool) {
	f.end()
	w.announce(model.Unsubscribed, f)
	switch {
	case w.foreign != nil:
		f.stop()
	case w.asking != nil:
		w.asking.Unsubscribe(f.Service, f.filter.Clusters)
	case orderly:
		w.connection.Unsubscribe(ctx, f.Service, f.filter.Clusters)
	}
}

func (w *worker) announce(event model.Call, f *following) {
	record := model.Record{
		Client: w.name, Phase: model.Event, Call: event, Service: f.Service, Ephemeral: f.ephemeral, Filter: f.filter,
	}
	if w.connection != nil {
		node, _ := w.connection.Server()
		record.Node = w.nodes[node]
	}
	w.history.print(record)
}

// end stops the recording of a subscription.
func (f *following) end() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ended = true
}
