package clients

import (
	"cmp"
	"context"
	"slices"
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

func (c *caller) call() model.RollCall { return c.calls.load.RollCalls[c.round] }
func (c *caller) isOver() bool         { return c.calls.isOver(c.round) }
func (c *caller) wait() time.Duration  { return c.call().Wait }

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

// updates reports whether the roll call has updates, and the client can send them.
func (c *caller) updates() bool { return c.call().Update && offersUpdates(c.Worker) }

// writePersistent registers two instances, and changes and deregisters one. The other stays, so that no write can hide
// its loss. An update gets a third, because the checkers know less of an instance after one.
func (c *caller) writePersistent(ctx context.Context) {
	write := func(call model.Call, port int, weight float64) bool {
		instance := model.Instance{
			IP: naming.RollCallWriters.Address(c.Preferred + 1), Port: port, Cluster: model.DefaultCluster,
			Weight: weight, Healthy: true, Enabled: true,
		}
		if call != model.Deregister {
			instance.Metadata = map[string]string{naming.VersionKey: nextVersion(c.Worker)}
		}
		return c.commit(ctx, call, instance) && c.read(ctx, c.persistentQuery())
	}
	c.Ask(ctx, c.Preferred, c.persistentQuery()) // a write may repair the node
	kept := instancePort + 2*c.round
	removed := kept + 1
	updated := instancePort - 1 - c.round
	ok := write(model.Register, kept, 1) && write(model.Register, removed, 1)
	if c.updates() {
		ok = ok && write(model.Register, updated, 1)
	}
	if c.call().Change {
		ok = ok && write(model.Register, removed, 2)
	}
	ok = ok && c.pause(ctx, c.wait()) && write(model.Deregister, removed, 1)
	if ok && c.updates() {
		write(model.Update, updated, 3)
	}
}

func (c *caller) persistentQuery() model.Record {
	return model.Record{Call: model.Query, Service: c.calls.persistent[0], Read: strongestRead(c.calls.load)}
}

// commit repeats a write of a persistent instance until it succeeds. It returns false if the roll call ends first.
func (c *caller) commit(ctx context.Context, call model.Call, instance model.Instance) bool {
	operation := model.Record{Call: call, Service: c.calls.persistent[0], Instance: &instance}
	backoff := worker.FirstBackoff
	for ; ctx.Err() == nil && !c.isOver(); backoff = min(2*backoff, worker.MaxBackoff) {
		if c.attempt(ctx, &operation) {
			return true
		}
		// Each write of unknown outcome doubles the checker's work, so a write is repeated only while reads succeed.
		c.pause(ctx, backoff)
		c.read(ctx, c.persistentQuery())
	}
	return false
}

// attempt sends a write once, and reports whether it succeeded. After an unknown outcome, it marks it as a retry.
func (c *caller) attempt(ctx context.Context, operation *model.Record) bool {
	number := c.NextNumber()
	outcome := c.Ask(ctx, c.Preferred, *operation).Outcome
	if outcome == model.Unknown {
		operation.Repeats = cmp.Or(operation.Repeats, number)
	}
	return outcome == model.OK
}

// provide registers an ephemeral instance, renews it, and deregisters it.
func (c *caller) provide(ctx context.Context) {
	service := c.calls.ephemeral[0]
	e := c.calls.newProvider(c.Worker, naming.RollCallProviders, instancePort+c.round, service)
	query := model.Record{Call: model.Query, Service: e.service, Ephemeral: true, Read: model.ReadLocal}
	if !c.read(ctx, query) || !c.pause(ctx, callerPause) || !c.register(ctx, e) {
		return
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
	if call := c.call(); call.Push && call.Expiry && call.For == 0 && c.pause(ctx, c.wait()) {
		c.calls.newProvider(c.Worker, naming.RollCallProviders, instancePort+c.round+1, service).liveUntil(ctx, nil)
	}
}

// register repeats the registration of an instance until it succeeds. It returns false if the roll call ends first.
func (c *caller) register(ctx context.Context, e *ephemeralClient) bool {
	for ctx.Err() == nil && !c.isOver() {
		if e.stayAlive(ctx); e.registered {
			return true
		}
		c.pause(ctx, callerPause)
	}
	return false
}

// newProvider returns a client with an ephemeral instance in each service, on consecutive ports. It has the load's
// lease, and none of its other habits.
func (r *rollCalls) newProvider(
	w *worker.Worker, network naming.Network, port int, services ...model.Service,
) *ephemeralClient {
	const usualInterval = 5 * time.Second // a load of scripts over gRPC has none
	load := model.Load{
		Protocol: r.load.Protocol, WarmUp: r.load.WarmUp, BeatInterval: cmp.Or(r.load.BeatInterval, usualInterval),
		Timeout: r.load.Timeout, Lease: r.load.Lease, UnhealthyAfter: r.load.UnhealthyAfter,
	}
	all := make([]*ephemeralClient, len(services))
	for i, service := range services {
		all[i] = newInstance(w, &load, 0, 1, port+i, service)
		all[i].instance.IP = network.Address(w.Preferred + 1)
		all[i].all = all
		all[i].renew()
	}
	return all[0]
}

// silentProvider keeps its instances alive, except during the roll calls with an expiry. It registers before the
// faults, so a node that takes them over must also expire them.
type silentProvider struct {
	*ephemeralClient
	calls *rollCalls
}

func (r *rollCalls) newSilentProvider(w *worker.Worker) (actor, error) {
	services := r.ephemeral[:1]
	if w.UsesGRPC() && slices.ContainsFunc(r.load.RollCalls, func(c model.RollCall) bool { return c.SeveralServices }) {
		services = r.ephemeral
	}
	c := r.newProvider(w, naming.SilentProviders, instancePort, services...)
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

// liveUntil keeps the client's instances alive until end is closed. It returns false if ctx ends first.
func (c *ephemeralClient) liveUntil(ctx context.Context, end <-chan struct{}) bool {
	for ctx.Err() == nil && !isClosed(end) {
		next := slices.MinFunc(c.all, func(a, b *ephemeralClient) int { return a.aliveAt.Compare(b.aliveAt) })
		select {
		case <-ctx.Done():
		case <-end:
		case <-time.After(time.Until(next.aliveAt)):
			next.stayAlive(ctx)
		}
	}
	return ctx.Err() == nil
}
