// Package protocol makes a client's calls: over Nacos's HTTP API, over its gRPC API, or through the driver of another
// registry. It neither chooses nodes nor records anything.
//
// A Cluster says how to reach the nodes, and opens a Client for each client of the load.
package protocol

import (
	"context"
	"net"
	"net/url"
	"time"

	"muster/nodes/client/login"
	"muster/registries"
	"muster/registries/access"
)

// Node is one member of the registry cluster.
type Node struct {
	Name string `json:"name"`
	URL  string `json:"url"`
}

// Cluster is how a process reaches the registry. Only Nodes is required.
type Cluster struct {
	Nodes  []Node
	Spares Spares
	// Driver is nil for registries that speak the Nacos protocols.
	Driver Driver
	// Access is the clients' API, TLS and login; see ReadAccess.
	Access access.Access
	// Pushes opens the sockets for UDP pushes; nil disables them.
	Pushes *PushPorts
	// Dial opens connections; nil means TCP. Tests substitute an in-memory network.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)

	// dialGRPC, if not nil, opens the connections of gRPC over TLS.
	dialGRPC access.Dial
	// session, if not nil, is the login of all clients.
	session *login.Session
	// redact, if not nil, removes secrets from the text of an error.
	redact func(string) string
}

// Only returns the cluster with only one of its nodes, which then has the index 0.
func (c Cluster) Only(node int) Cluster {
	c.Nodes = c.Nodes[node : node+1]
	c.Spares = Spares{}
	return c
}

// Hosts returns the "host:port" of each node.
func (c Cluster) Hosts() []string {
	hosts := c.urls()
	for i, at := range hosts {
		if base, err := url.Parse(at); err == nil && base.Host != "" { // else client.New has refused it
			hosts[i] = base.Host
		}
	}
	return hosts
}

// urls returns the base URL of each node.
func (c Cluster) urls() []string {
	urls := make([]string, len(c.Nodes))
	for i, n := range c.Nodes {
		urls[i] = n.URL
	}
	return urls
}

// Dialer returns the function that opens plain connections.
func (c Cluster) Dialer() registries.Dial {
	if c.Dial != nil {
		return c.Dial
	}
	return new(net.Dialer).DialContext
}

// grpcDial returns the function that opens gRPC connections, or nil for plain TCP.
func (c Cluster) grpcDial() access.Dial {
	if c.dialGRPC != nil {
		return c.dialGRPC
	}
	return c.Dial
}

// Redact returns the text of an error without secrets.
func (c Cluster) Redact(text string) string {
	if c.redact == nil {
		return text
	}
	return c.redact(text)
}

// ShareLogin logs in once for all clients that are opened later. A refused login is no error: the first call tries
// again, and fails.
func (c *Cluster) ShareLogin(ctx context.Context) (err error) {
	if c.session, err = c.login(); err == nil {
		_, _ = c.session.Token(ctx)
	}
	return err
}

// loginTimeout limits one login at one node. It allows for other logins queued there.
const loginTimeout = 5 * time.Second

// login returns the shared session, or else a new one.
func (c Cluster) login() (*login.Session, error) {
	if c.session != nil {
		return c.session, nil
	}
	return login.New(login.Options{
		Nodes: c.urls(), Name: c.Access.Username, Password: c.Access.Password, Timeout: loginTimeout, Dial: c.Dial,
		TLS: c.Access.TLS,
	})
}
