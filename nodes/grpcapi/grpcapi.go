package grpcapi

import (
	"cmp"
	"context"
	"log/slog"
	"sync"

	"muster/model"
	"muster/nodes/auth"
	"muster/nodes/paramcheck"
	"muster/nodes/registry"
	"muster/nodes/rpc"
)

// Options configure the handlers.
type Options struct {
	Registry *registry.Registry
	Log      *slog.Logger
	// IP is this node's own.
	IP string
	// Rules configure the parameter check.
	Rules paramcheck.Rules
	// Propose submits a command to Raft.
	Propose func(context.Context, registry.Command) error
	// Auth authorizes requests. Nil permits everything.
	Auth *auth.Guard
	// CheckKind, if not nil, is called before a registration. It returns a registry.KindError if another node has
	// instances of the other kind in the service.
	CheckKind func(ctx context.Context, service model.Service, ephemeral bool) error
	// Barrier returns when this node has applied everything that was acknowledged before the call. Nil: no linearizable
	// reads.
	Barrier func(context.Context) error
	// Most limits all connections, MostPerIP the connections from one address. 0 means no limit.
	Most, MostPerIP int
	// Queue is that of rpc.SDKOptions.
	Queue int
}

// handlers answer naming requests.
type handlers struct {
	options Options
	// writing makes the check and the write of writeUnlessAbandoned one step.
	writing *sync.Mutex
}

// namingModule labels the connections that may publish and subscribe. Others may only query.
const namingModule = "naming"

// New returns the server for SDKs.
func New(options Options) *rpc.SDK {
	server := rpc.NewSDK(rpc.SDKOptions{
		Log: options.Log,
		IP:  options.IP,
		Opened: func(c *rpc.Connection) {
			if c.Labels["module"] == namingModule {
				options.Registry.Connect(registry.Connection{
					ID: c.ID, App: appOf(c), IP: c.IP, Port: c.Port,
					Agent: text(c.ClientVersion), NoAgent: c.ClientVersion == nil,
				})
			}
		},
		Closed: func(c *rpc.Connection) { options.Registry.Disconnect(c.ID) },
		Most:   options.Most, MostPerIP: options.MostPerIP, Queue: options.Queue,
	})
	h := handlers{options, new(sync.Mutex)}
	rpc.Handle(server.Server, h.instance)
	rpc.Handle(server.Server, h.batch)
	rpc.Handle(server.Server, h.persistent)
	rpc.Handle(server.Server, h.query)
	rpc.Handle(server.Server, h.list)
	rpc.Handle(server.Server, h.subscribe)
	return server
}

// appOf returns the application name in a connection's labels.
func appOf(c *rpc.Connection) string {
	return cmp.Or(c.Labels["AppName"], "-")
}
