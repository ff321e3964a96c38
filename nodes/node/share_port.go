package node

import (
	"bufio"
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"muster/nodes/rpc"
)

// This file implements Options.ForwardToPeerPort: the port of members serves both gRPC and forwarded HTTP requests.

// toPeerPort returns a function that dials a member's peer port instead of its HTTP port.
func toPeerPort(dial dialFunc) dialFunc {
	return func(ctx context.Context, network, member string) (net.Conn, error) {
		address, err := rpc.ClusterAddress(member)
		if err != nil {
			return nil, err
		}
		return dial(ctx, network, address)
	}
}

// http2Start begins the preface of HTTP/2, and no request of HTTP/1.
const http2Start = "PRI"

// firstBytesWithin is how long a new connection may stay silent. gRPC sends its preface at once, but an HTTP client may
// keep a spare connection for as long as an idle one.
const firstBytesWithin = time.Minute

// sharePort splits a listener by protocol. Closing grpc closes the port. Until serving is closed, HTTP connections are
// dropped, just as the HTTP port refuses them.
func sharePort(port net.Listener, serving <-chan struct{}) (grpc, http net.Listener) {
	toGRPC := newBranch(port.Addr(), port.Close)
	toHTTP := newBranch(port.Addr(), func() error { return nil })
	route := func(connection net.Conn) {
		reader := bufio.NewReaderSize(connection, len(http2Start))
		_ = connection.SetReadDeadline(time.Now().Add(firstBytesWithin)) // if it fails, so does Peek
		first, err := reader.Peek(len(http2Start))
		_ = connection.SetReadDeadline(time.Time{})
		switch {
		case err == nil && string(first) == http2Start:
			toGRPC.offer(peeked{connection, reader})
		case err == nil && isClosed(serving):
			toHTTP.offer(peeked{connection, reader})
		default:
			connection.Close()
		}
	}
	go func() {
		for {
			connection, err := port.Accept()
			switch {
			case errors.Is(err, net.ErrClosed):
				return
			case err != nil: // for example, no file descriptor is left
				time.Sleep(100 * time.Millisecond)
			default:
				go route(connection)
			}
		}
	}()
	return toGRPC, toHTTP
}

// branch is the listener for one protocol of a shared port.
type branch struct {
	address     net.Addr
	connections chan net.Conn
	closed      chan struct{}
	close       func() error
}

func newBranch(address net.Addr, onClose func() error) *branch {
	b := &branch{address: address, connections: make(chan net.Conn), closed: make(chan struct{})}
	b.close = sync.OnceValue(func() error {
		close(b.closed)
		return onClose()
	})
	return b
}

// offer passes a connection to Accept, or closes it if the branch is closed first.
func (b *branch) offer(connection net.Conn) {
	select {
	case b.connections <- connection:
	case <-b.closed:
		connection.Close()
	}
}

func (b *branch) Accept() (net.Conn, error) {
	select {
	case connection := <-b.connections:
		return connection, nil
	case <-b.closed:
		return nil, net.ErrClosed
	}
}

func (b *branch) Addr() net.Addr { return b.address }
func (b *branch) Close() error   { return b.close() }

// peeked is a connection whose first bytes are in a reader.
type peeked struct {
	net.Conn
	reader *bufio.Reader
}

func (p peeked) Read(into []byte) (int, error) { return p.reader.Read(into) }
