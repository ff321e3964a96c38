package protocol

import (
	"context"
	"net/url"
	"time"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/connected"
	"muster/nodes/client/login"
	"muster/nodes/client/polling"
	"muster/registries"
	"muster/registries/access"
)

// Options configures one Client.
type Options struct {
	// Name identifies the client to gRPC servers.
	Name string
	// Load gives the namespace, the settings of a driver's client, and the timeout of gRPC connections and polls.
	Load model.Load
	// Timeout limits each other call.
	Timeout time.Duration
	// API is the version of the HTTP API; 0 means 1.
	API     int
	Wording Wording
}

// Wording holds the functions by which a client varies its requests without changing their meaning; see
// model.Variety.Omissions. They are nil if it does not.
type Wording struct {
	HTTP func(method, path string, parameters url.Values) (form bool)
	GRPC func(body []byte) []byte
}

// Client holds the connections of one client, which shares none with another, like a separate process.
type Client struct {
	// Cluster is where Connect and Poll connect to.
	Cluster Cluster
	// HTTP is the client of Nacos's HTTP API. It is never nil.
	HTTP *client.Client
	// GRPC is the connection that Connect has opened, and Poller the HTTP subscription client of Poll, or nil.
	GRPC   *connected.Client
	Poller *polling.Client
	// Driven is the client of the cluster's driver, or nil.
	Driven *Driven

	options Options
	session *login.Session
	// pinned replaces HTTP if the cluster offers only gRPC.
	pinned *pinned
}

// Open returns a new client. It does not wait for any node.
func (c Cluster) Open(options Options) (*Client, error) {
	session, err := c.login()
	if err != nil {
		return nil, err
	}
	opened := &Client{Cluster: c, options: options, session: session}
	opened.HTTP, err = client.New(client.Config{
		Nodes: c.urls(), Timeout: options.Timeout, Dial: c.Dial, Session: session, TLS: c.Access.TLS, API: options.API,
		OnlyV3: c.Access.API.IsV3(), Absent: c.Spares.Absent, Rewrite: options.Wording.HTTP,
		ConnectTimeout: options.Load.ConnectTimeout,
	})
	if err != nil {
		return nil, err
	}
	if c.Access.API == access.GRPCOnly {
		opened.pinned = opened.newPinned()
	}
	if c.Driver != nil {
		if err := opened.drive(); err != nil {
			return nil, err
		}
	}
	return opened, nil
}

// API returns the client's version of the HTTP API.
func (c *Client) API() int { return max(c.options.API, 1) }

// OnlyGRPC reports whether the cluster offers only gRPC. An ephemeral instance then ends with its connection, and no
// other client can remove it.
func (c *Client) OnlyGRPC() bool { return c.pinned != nil }

// AtNode performs an operation on instances at one node: through the driver if there is one, and otherwise over HTTP,
// unless the cluster offers only gRPC.
func (c *Client) AtNode(ctx context.Context, node int, operation model.Record) (registries.Listing, client.Answer) {
	switch {
	case c.Driven != nil:
		return c.Driven.Do(ctx, node, operation)
	case c.pinned != nil:
		listed, answer := c.pinned.do(ctx, node, operation)
		return registries.Listing{Instances: listed}, answer
	}
	listed, answer := overHTTP(ctx, c.HTTP, client.Only(node), operation)
	return registries.Listing{Instances: listed}, answer
}

// Close closes the client's connections.
func (c *Client) Close() {
	if c.Poller != nil {
		_ = c.Poller.Close() // the client is finished, so the error does not matter
	}
	if c.GRPC != nil {
		c.GRPC.Close()
	}
	if c.pinned != nil {
		c.pinned.close()
	}
	if c.Driven != nil {
		c.Driven.Close()
	}
}

// Disconnect is Close for a client that will call Connect, Poll or Redrive again.
func (c *Client) Disconnect() {
	c.Close()
	c.GRPC = nil
	c.Poller = nil
}
