package protocol

import (
	"context"
	"time"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/connected"
	"muster/registries/access"
)

// Connect opens c.GRPC. options has its namespace and callbacks, and says how it chooses nodes; Connect adds how to
// reach them.
func (c *Client) Connect(options connected.Options) (err error) {
	options.Servers = c.Cluster.Hosts()
	options.Dial = c.Cluster.grpcDial()
	options.App = c.options.Name
	options.Timeout = c.options.Load.Timeout
	options.Session = c.session
	options.Rewrite = c.options.Wording.GRPC
	c.GRPC, err = connected.New(options)
	return err
}

// ConfirmGRPC is connected.Confirm for the cluster, whose HTTP ports offer an API. timeout limits each call.
func (c Cluster) ConfirmGRPC(ctx context.Context, api access.API, timeout time.Duration) ([]client.Answer, error) {
	c.Access.API = api
	named, err := c.Open(Options{Timeout: timeout})
	if err != nil {
		return nil, err
	}
	defer named.HTTP.HangUp()
	return connected.Confirm(ctx, named.HTTP, connected.Options{
		Servers: c.Hosts(), Dial: c.grpcDial(), App: "check", Timeout: timeout, Session: named.session,
	}), nil
}

// OverGRPC performs an operation on instances. Callers send updates as registrations, as the 2.x SDKs do.
func OverGRPC(
	ctx context.Context, connection *connected.Client, operation model.Record,
) ([]model.Instance, client.Answer) {
	switch operation.Call {
	case model.Register:
		if !operation.Ephemeral {
			return nil, connection.RegisterPersistent(ctx, operation.Service, *operation.Instance)
		}
		return nil, connection.Register(ctx, operation.Service, *operation.Instance)
	case model.Deregister:
		if !operation.Ephemeral {
			return nil, connection.DeregisterPersistent(ctx, operation.Service, *operation.Instance)
		}
		return nil, connection.Deregister(ctx, operation.Service)
	case model.Heartbeat:
		return nil, connection.Beat(ctx, operation.Service)
	case model.Select:
		listing, answer := connection.Select(ctx, operation.Service, operation.Filter)
		return listing.Instances, answer
	}
	listing, answer := connection.List(ctx, operation.Service, operation.Read)
	return listing.Instances, answer
}
