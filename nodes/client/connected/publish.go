package connected

import (
	"context"
	"fmt"
	"slices"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/defect"
	"muster/nodes/rpc"
)

// publication is the desired and the known state of the client's instances in one service (redo/data/InstanceRedoData).
type publication struct {
	// turn serializes requests. It is a channel instead of a mutex so that waiting can be canceled.
	turn chan struct{}

	// The rest is guarded by Client.mu.
	instances []model.Instance
	batch     bool
	// wanted is true if the instances should be registered.
	wanted bool
	// touched is the id of the connection that carried the last request. Registrations end with their connection.
	touched string
	// registered is true if registration succeeded on that connection.
	registered bool
	// former holds the instances last deregistered, on connection formerOn. Only RedoUnwanted uses them.
	former   []model.Instance
	formerOn string
}

// takeTurn locks the publication until endTurn.
func (p *publication) takeTurn(ctx context.Context) error {
	select {
	case p.turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// tryTurn is like takeTurn but does not wait.
func (p *publication) tryTurn() bool {
	select {
	case p.turn <- struct{}{}:
		return true
	default:
		return false
	}
}

func (p *publication) endTurn() { <-p.turn }

// Register replaces the client's instances in a service with one instance. It is redone after a failure or a lost
// connection, until Deregister.
func (c *Client) Register(ctx context.Context, service model.Service, instance model.Instance) client.Answer {
	return c.publish(ctx, service, []model.Instance{instance}, false)
}

// RegisterBatch is like Register for several instances.
func (c *Client) RegisterBatch(ctx context.Context, service model.Service, instances []model.Instance) client.Answer {
	return c.publish(ctx, service, slices.Clone(instances), true)
}

// turnOf returns the locked publication of a service.
func (c *Client) turnOf(ctx context.Context, service model.Service) (*publication, error) {
	if err := c.checkNamespace(service); err != nil {
		return nil, err
	}
	p := c.publicationOf(service)
	if err := p.takeTurn(ctx); err != nil {
		return nil, fmt.Errorf("%s: gave up waiting for an earlier request for this service: %w", service, err)
	}
	return p, nil
}

func (c *Client) publish(
	ctx context.Context, service model.Service, instances []model.Instance, batch bool,
) client.Answer {
	p, err := c.turnOf(ctx, service)
	if err != nil {
		return client.Answer{Outcome: model.Fail, Err: err}
	}
	defer p.endTurn()
	c.mu.Lock()
	p.instances, p.batch, p.wanted, p.registered = instances, batch, true, false
	c.mu.Unlock()
	return c.register(ctx, service, p)
}

// Deregister removes the client's instances from a service. After a failure it is redone while the connection lasts.
// It may be repeated, but fails if the client has never registered in the service.
func (c *Client) Deregister(ctx context.Context, service model.Service) client.Answer {
	p, err := c.turnOf(ctx, service)
	if err != nil {
		return client.Answer{Outcome: model.Fail, Err: err}
	}
	defer p.endTurn()
	c.mu.Lock()
	p.wanted = false
	nothing := len(p.instances) == 0
	c.mu.Unlock()
	if nothing {
		return client.Answer{
			Outcome: model.Fail,
			Err:     fmt.Errorf("deregister from %s: the client has registered nothing there", service),
		}
	}
	return c.deregister(ctx, service, p)
}

// State is the state of a publication.
type State int

// The states of a publication.
const (
	// Absent is neither wanted nor registered.
	Absent State = iota
	// Pending is wanted but not known to be registered.
	Pending
	// Registered is wanted and registered.
	Registered
	// Leaving is no longer wanted but may still be registered.
	Leaving
)

// Published returns the state of the client's publication in a service.
func (c *Client) Published(service model.Service) State {
	id := c.id()
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.publications[service]
	switch {
	case p == nil:
		return Absent
	case p.wanted && p.registered && p.touched == id:
		return Registered
	case p.wanted:
		return Pending
	case p.touched != "" && p.touched == id:
		return Leaving
	}
	return Absent
}

func (c *Client) checkNamespace(service model.Service) error {
	if service.Namespace != c.options.Namespace {
		return fmt.Errorf("%s: this client is limited to the namespace %s", service, c.options.Namespace)
	}
	return nil
}

func (c *Client) publicationOf(service model.Service) *publication {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.publications[service]
	if p == nil {
		p = &publication{turn: make(chan struct{}, 1)}
		c.publications[service] = p
	}
	return p
}

// register sends a registration. The caller holds the turn.
func (c *Client) register(ctx context.Context, service model.Service, p *publication) client.Answer {
	var message any
	response := rpc.Response(new(InstanceResponse))
	if p.batch {
		all := make([]instance, 0, len(p.instances))
		for _, i := range p.instances {
			described := describe(service, i)
			// Nacos refuses a batch whose instances have grouped names (BatchInstanceRequestParamExtractor).
			described.Service = ""
			all = append(all, described)
		}
		message, response = BatchInstanceRequest{name(service), batchRegister, all}, new(BatchInstanceResponse)
	} else {
		message = InstanceRequest{name(service), registerInstance, describe(service, p.instances[0])}
	}
	answer, on := c.request(ctx, message, response, true)
	c.mu.Lock()
	defer c.mu.Unlock()
	if on != "" {
		p.touched = on
	}
	p.registered = answer.Outcome == model.OK
	return answer
}

// deregister sends a deregistration. The caller holds the turn.
func (c *Client) deregister(ctx context.Context, service model.Service, p *publication) client.Answer {
	message := InstanceRequest{name(service), deregisterInstance, describe(service, p.instances[0])}
	answer, on := c.request(ctx, message, new(InstanceResponse), true)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case answer.Outcome == model.OK:
		if defect.On(RedoUnwanted) {
			p.former, p.formerOn = p.instances, on
		}
		// One instance is kept, because a repeated deregistration must name one.
		p.touched, p.registered, p.instances = "", false, []model.Instance{p.instances[0]}
	case on != "":
		p.touched = on
	}
	return answer
}

// RegisterPersistent adds a persistent instance or replaces the one at its address. It does not belong to the
// connection and is never redone.
func (c *Client) RegisterPersistent(ctx context.Context, service model.Service, i model.Instance) client.Answer {
	answer, _ := c.request(ctx, PersistentInstanceRequest{name(service), registerInstance, describe(service, i)},
		new(InstanceResponse), true)
	return answer
}

// DeregisterPersistent removes a persistent instance. It succeeds even if there was none.
func (c *Client) DeregisterPersistent(ctx context.Context, service model.Service, i model.Instance) client.Answer {
	answer, _ := c.request(ctx, PersistentInstanceRequest{name(service), deregisterInstance, describe(service, i)},
		new(InstanceResponse), true)
	return answer
}
