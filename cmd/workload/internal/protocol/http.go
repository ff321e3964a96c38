package protocol

import (
	"context"
	"fmt"
	"time"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/polling"
)

// overHTTP performs an operation over HTTP.
func overHTTP(
	ctx context.Context, registry *client.Client, route client.Route, operation model.Record,
) ([]model.Instance, client.Answer) {
	switch operation.Call {
	case model.Register:
		return nil, registry.Register(ctx, route, operation.Service, *operation.Instance)
	case model.Deregister:
		return nil, registry.Deregister(ctx, route, operation.Service, *operation.Instance)
	case model.Update:
		return nil, registry.Update(ctx, route, operation.Service, *operation.Instance)
	case model.Heartbeat:
		return nil, registry.Beat(ctx, route, operation.Service, *operation.Instance)
	case model.Query:
		return registry.List(ctx, route, operation.Service, operation.Read)
	case model.Select:
		return registry.Select(ctx, route, operation.Service, operation.Filter)
	}
	return registry.List(ctx, route, operation.Service, model.ReadLocal)
}

// v3Poll is how often a subscriber polls over version 3 of the HTTP API, which has no pushes.
const v3Poll = 500 * time.Millisecond

// Poll opens c.Poller, which polls and also receives UDP pushes if they are enabled. options says how it chooses nodes
// and times; Poll adds how to reach the nodes.
func (c *Client) Poll(options polling.Options) (err error) {
	if c.Cluster.Access.API.IsV3() {
		options.OnlyV3 = true
		options.Steady = v3Poll
	} else if c.Cluster.Pushes != nil {
		if options.Pushes, err = c.Cluster.Pushes.open(); err != nil {
			return fmt.Errorf("open a socket for pushes: %w", err)
		}
	}
	options.Nodes = c.Cluster.urls()
	options.Dial = c.Cluster.Dial
	options.TLS = c.Cluster.Access.TLS
	options.Timeout = c.options.Load.Timeout
	options.ConnectTimeout = c.options.Load.ConnectTimeout
	options.Session = c.session
	options.Rewrite = c.options.Wording.HTTP
	c.Poller, err = polling.New(options)
	return err
}
