package protocol

import (
	"context"
	"sync"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/connected"
)

// pinned makes gRPC calls at chosen nodes, for the clients that otherwise use HTTP, such as observers. It keeps a
// connection to each node that it has called, and never fails over. It is safe for concurrent use.
type pinned struct {
	// options has all nodes as its servers.
	options connected.Options

	mutex       sync.Mutex
	connections map[int]*connected.Client
}

func (c *Client) newPinned() *pinned {
	return &pinned{connections: map[int]*connected.Client{}, options: connected.Options{
		Servers: c.Cluster.Hosts(), Namespace: c.options.Load.Namespace, App: c.options.Name,
		Timeout: c.options.Timeout, Dial: c.Cluster.grpcDial(), Session: c.session,
	}}
}

// do performs an operation at a node.
func (p *pinned) do(ctx context.Context, node int, operation model.Record) ([]model.Instance, client.Answer) {
	connection, err := p.connectionTo(node)
	if err != nil {
		return nil, client.Answer{Outcome: model.Fail, Node: node, Err: err}
	}
	listed, answer := OverGRPC(ctx, connection, operation)
	answer.Node = node
	return listed, answer
}

func (p *pinned) connectionTo(node int) (*connected.Client, error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.connections[node] == nil {
		options := p.options
		options.Servers = options.Servers[node : node+1]
		connection, err := connected.New(options)
		if err != nil {
			return nil, err
		}
		p.connections[node] = connection
	}
	return p.connections[node], nil
}

func (p *pinned) close() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, connection := range p.connections {
		connection.Close()
	}
}
