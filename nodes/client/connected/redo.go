package connected

import (
	"context"
	"net/http"

	"muster/model"
	"muster/model/sleep"
	"muster/nodes/client"
	"muster/nodes/defect"
)

// NeverRedo turns off the redo loop (Nacos's client before 2.0.3; nacos-sdk-go#587).
const NeverRedo defect.Name = "connected/neverRedo"

// RedoUnwanted makes a reconnecting client silently register what it had deregistered (Nacos's client before 2.2.1;
// alibaba/nacos#9816).
const RedoUnwanted defect.Name = "connected/redoUnwanted"

// redoLoop calls redo periodically until ctx ends (redo/RedoScheduledTask).
func (c *Client) redoLoop(ctx context.Context) {
	for {
		sleep.For(ctx, redoEvery)
		c.gate.pass()
		if ctx.Err() != nil {
			return
		}
		if !defect.On(NeverRedo) {
			c.redo(ctx)
		}
	}
}

// redo is one round: registrations first, then subscriptions.
func (c *Client) redo(ctx context.Context) {
	c.mu.Lock()
	services := sortedServices(c.publications)
	keys := sortedKeys(c.subscriptions)
	c.mu.Unlock()
	for _, service := range services {
		if id := c.id(); id != "" && ctx.Err() == nil {
			c.redoPublication(ctx, service, id)
		}
	}
	for _, key := range keys {
		if id := c.id(); id != "" && ctx.Err() == nil {
			c.redoSubscription(ctx, key, id)
		}
	}
}

func (c *Client) redoPublication(ctx context.Context, service model.Service, id string) {
	p := c.publicationOf(service)
	if !p.tryTurn() {
		return // a request is in progress, whose outcome decides
	}
	defer p.endTurn()
	state := c.Published(service)
	if c.id() != id {
		return // the connection has ended meanwhile, which makes everything look pending
	}
	if state == Absent && p.former != nil && defect.On(RedoUnwanted) {
		c.redoFormer(ctx, service, p, id)
	}
	if state != Pending && state != Leaving {
		return
	}
	var done func(client.Answer)
	if c.options.OnRedo != nil {
		index, _ := c.Server()
		done = c.options.OnRedo(Redo{
			Server: index, Service: service, Instances: p.instances, Deregister: state == Leaving,
		})
	}
	send := c.register
	if state == Leaving {
		send = c.deregister
	}
	answer := send(ctx, service, p)
	if done != nil {
		done(answer)
	}
}

// redoFormer implements RedoUnwanted. It does nothing on the connection that deregistered the instance.
func (c *Client) redoFormer(ctx context.Context, service model.Service, p *publication, id string) {
	if p.formerOn == id {
		return
	}
	_, p.formerOn = c.request(ctx, InstanceRequest{name(service), registerInstance, describe(service, p.former[0])},
		new(InstanceResponse), true)
}

// redoSubscription subscribes on a new connection. The response carries any missed changes.
func (c *Client) redoSubscription(ctx context.Context, key subscriptionKey, id string) {
	c.mu.Lock()
	s := c.subscriptions[key]
	due := s != nil && s.on != id
	c.mu.Unlock()
	if !due {
		return
	}
	if answer := c.subscribe(ctx, key, s); answer.Status == http.StatusForbidden && c.options.OnForbidden != nil {
		c.options.OnForbidden(key.service, answer)
	}
}
