package clients

import (
	"context"
	"maps"
	"time"

	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/nodes/client/connected"
)

// changeAfter is how long a registration has to spread before it changes. Sooner, both would travel together.
const changeAfter = 2 * time.Second

// change registers an ephemeral instance, registers it again with other values, updates it and deregisters it. Each
// write is the last for long enough to be judged. It has a service of its own, because the push that it causes would
// make up for one that the provider's write has not.
func (c *caller) change(ctx context.Context) {
	call := c.call()
	if !call.UsesSecondService() {
		return
	}
	network := naming.RollCallChangers
	if call.SeveralServices && c.Driven == nil { // over HTTP, Nacos makes one client of an address in all its services
		network = naming.RollCallProviders
	}
	e := c.calls.newProvider(c.Worker, network, instancePort+c.round, c.calls.ephemeral[1])
	if !c.register(ctx, e) {
		return
	}
	c.keepAlive(ctx, e, changeAfter)
	if call.Change {
		c.registerAgain(ctx, e)
	}
	c.keepAlive(ctx, e, call.Wait)
	if c.updates() {
		c.update(ctx, e)
	}
	c.keepAlive(ctx, e, call.Wait)
	if ctx.Err() == nil {
		e.leave(ctx)
	}
}

// keepAlive sends the heartbeats of an instance for a while.
func (c *caller) keepAlive(ctx context.Context, e *ephemeralClient, length time.Duration) {
	end := time.Now().Add(length)
	for e.aliveAt.Before(end) && time.Now().Before(end) && c.Until(ctx, e.aliveAt) {
		e.stayAlive(ctx)
	}
	c.Until(ctx, end)
}

// registerAgain registers an instance with other values, until that succeeds or the roll call ends.
func (c *caller) registerAgain(ctx context.Context, e *ephemeralClient) {
	e.instance = c.changed(e.instance)
	e.unknown = 0 // it repeats no earlier write
	for ctx.Err() == nil && !c.isOver() {
		if e.write(ctx, model.Register) == model.OK {
			return
		}
		c.pause(ctx, callerPause)
		if c.GRPC != nil && c.GRPC.Published(e.service) != connected.Absent {
			return // the connection redoes it
		}
	}
}

// update overrides the values of an instance, until that succeeds or the roll call ends. The heartbeats continue,
// because a node that cannot reach the leader refuses updates, but must keep the instance.
func (c *caller) update(ctx context.Context, e *ephemeralClient) {
	operation := e.operation(model.Update)
	*operation.Instance = c.changed(e.instance)
	backoff := worker.FirstBackoff
	for ; ctx.Err() == nil && !c.isOver(); backoff = min(2*backoff, worker.MaxBackoff) {
		if c.attempt(ctx, &operation) {
			e.instance = *operation.Instance
			return
		}
		c.keepAlive(ctx, e, backoff)
	}
}

// changed returns an instance with another weight, and the version of the next write.
func (c *caller) changed(instance model.Instance) model.Instance {
	instance.Weight++
	instance.Metadata = maps.Clone(instance.Metadata)
	instance.Metadata[naming.VersionKey] = nextVersion(c.Worker)
	return instance
}
