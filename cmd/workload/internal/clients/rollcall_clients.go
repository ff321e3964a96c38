package clients

import (
	"cmp"
	"context"
	"time"

	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// callerPause is the pause before a caller repeats a call. Its first registration waits as long for the subscribers.
const callerPause = time.Second

// caller is a client that uses one node in each roll call. It never fails over.
type caller struct {
	*worker.Worker
	calls *rollCalls
	use   func(*caller, context.Context)
	// round is the index of the current roll call.
	round int
}

func (r *rollCalls) newCaller(w *worker.Worker, use func(*caller, context.Context)) *caller {
	w.Stay(callerPause)
	return &caller{Worker: w, calls: r, use: use}
}

func (c *caller) work(ctx context.Context) {
	for c.round = range c.calls.begun {
		if !await(ctx, c.calls.begun[c.round]) {
			return
		}
		if err := c.reconnect(); err != nil {
			c.History.Abort(err)
			return
		}
		c.use(c, ctx)
		c.Disconnect()
	}
}

// reconnect gives the caller a new connection or session, so that it waits for no backoff from an earlier fault.
func (c *caller) reconnect() error {
	if c.Driven != nil {
		return c.Redrive()
	}
	return c.Connect(cmp.Or(c.calls.load.Namespace, model.DefaultNamespace), c.InvokeRedo)
}

func (c *caller) isOver() bool        { return c.calls.isOver(c.round) }
func (c *caller) wait() time.Duration { return c.calls.load.RollCalls[c.round].Wait }

func (c *caller) pause(ctx context.Context, length time.Duration) bool {
	return c.Until(ctx, time.Now().Add(length))
}

// read repeats a query until it succeeds. It returns false if the roll call ends first.
func (c *caller) read(ctx context.Context, query model.Record) bool {
	for ctx.Err() == nil && !c.isOver() {
		if c.Ask(ctx, c.Preferred, query).Outcome == model.OK {
			return true
		}
		c.pause(ctx, callerPause)
	}
	return false
}

// writePersistent registers two instances, and deregisters one. The other stays, so that no write can hide its loss.
func (c *caller) writePersistent(ctx context.Context) {
	service := c.calls.persistent[0]
	query := model.Record{Call: model.Query, Service: service, Read: strongestRead(c.calls.load)}
	// Each write of unknown outcome doubles the checker's work, so a write is repeated only while reads succeed.
	write := func(call model.Call, port int) bool {
		operation := model.Record{Call: call, Service: service, Instance: &model.Instance{
			IP: naming.RollCallWriters.Address(c.Preferred + 1), Port: port, Cluster: model.DefaultCluster, Weight: 1,
			Healthy: true, Enabled: true,
		}}
		if call == model.Register {
			operation.Instance.Metadata = map[string]string{naming.VersionKey: nextVersion(c.Worker)}
		}
		backoff := worker.FirstBackoff
		for ; ctx.Err() == nil && !c.isOver(); backoff = min(2*backoff, worker.MaxBackoff) {
			number := c.NextNumber()
			switch c.Ask(ctx, c.Preferred, operation).Outcome {
			case model.OK:
				return c.read(ctx, query)
			case model.Unknown:
				operation.Repeats = cmp.Or(operation.Repeats, number)
			}
			c.pause(ctx, backoff)
			c.read(ctx, query)
		}
		return false
	}
	c.Ask(ctx, c.Preferred, query) // a write may repair the node
	kept := instancePort + 2*c.round
	removed := kept + 1
	if write(model.Register, kept) && write(model.Register, removed) && c.pause(ctx, c.wait()) {
		write(model.Deregister, removed)
	}
}

// provide registers an ephemeral instance, renews it, and deregisters it.
func (c *caller) provide(ctx context.Context) {
	e := c.calls.newProvider(c.Worker, naming.RollCallProviders, instancePort+c.round)
	query := model.Record{Call: model.Query, Service: e.service, Ephemeral: true, Read: model.ReadLocal}
	if !c.read(ctx, query) {
		return
	}
	for !e.registered {
		if !c.pause(ctx, callerPause) || c.isOver() {
			return
		}
		e.stayAlive(ctx)
	}
	leaves := time.Now().Add(c.wait())
	e.aliveAt = time.Now().Add(min(callerPause, e.interval))
	// A heartbeat that fails is repeated like any other call.
	for (e.aliveAt.Before(leaves) || c.IsFailing()) && !c.isOver() && c.Until(ctx, e.aliveAt) {
		e.stayAlive(ctx)
	}
	if c.Until(ctx, leaves) {
		e.leave(ctx)
	}
	for _, mode := range c.calls.load.ReadModesOf(true) {
		if mode.NeedsLeader() {
			query.Read = mode
			c.read(ctx, query)
		}
	}
	// If the run ended with an empty service, a subscriber that has missed everything would be right.
	if call := c.calls.load.RollCalls[c.round]; call.Push && call.Expiry && call.For == 0 && c.pause(ctx, c.wait()) {
		c.calls.newProvider(c.Worker, naming.RollCallProviders, instancePort+c.round+1).liveUntil(ctx, nil)
	}
}

// newProvider returns a client with one ephemeral instance. It has the load's lease, and none of its other habits.
func (r *rollCalls) newProvider(w *worker.Worker, network naming.Network, port int) *ephemeralClient {
	const usualInterval = 5 * time.Second // a load of scripts over gRPC has none
	load := model.Load{
		Protocol: r.load.Protocol, WarmUp: r.load.WarmUp, BeatInterval: cmp.Or(r.load.BeatInterval, usualInterval),
		Timeout: r.load.Timeout, Lease: r.load.Lease, UnhealthyAfter: r.load.UnhealthyAfter,
	}
	c := newInstance(w, &load, 0, 1, port, r.ephemeral[0])
	c.instance.IP = network.Address(w.Preferred + 1)
	c.all = []*ephemeralClient{c}
	c.renew()
	return c
}

// silentProvider keeps an instance alive, except during the roll calls with an expiry. It registers before the faults,
// so a node that takes the instance over must also expire it.
type silentProvider struct {
	*ephemeralClient
	calls *rollCalls
}

func (r *rollCalls) newSilentProvider(w *worker.Worker) (actor, error) {
	c := r.newProvider(w, naming.SilentProviders, instancePort)
	return silentProvider{c, r}, w.Connect(c.service.Namespace, c.recordRedo)
}

func (s silentProvider) work(ctx context.Context) {
	for i, call := range s.calls.load.RollCalls {
		if call.Expiry && s.liveUntil(ctx, s.calls.begun[i]) {
			s.silences = []model.Silence{{From: s.Elapsed(), For: call.For}}
			s.fallSilent(ctx)
		}
	}
	s.liveUntil(ctx, nil)
}

// liveUntil keeps the instance alive until end is closed. It returns false if ctx ends first.
func (c *ephemeralClient) liveUntil(ctx context.Context, end <-chan struct{}) bool {
	for ctx.Err() == nil && !isClosed(end) {
		select {
		case <-ctx.Done():
		case <-end:
		case <-time.After(time.Until(c.aliveAt)):
			c.stayAlive(ctx)
		}
	}
	return ctx.Err() == nil
}
