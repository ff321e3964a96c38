package connected

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"time"

	"muster/model/sleep"
	"muster/nodes/rpc"
)

// target is a server's index and gRPC address.
type target struct {
	server  int
	address string
}

// stayConnected keeps the client connected until ctx ends (RpcClient.start).
func (c *Client) stayConnected(ctx context.Context) {
	next := c.options.First
	for {
		n := c.connectSomewhere(ctx, next)
		if n == nil {
			break
		}
		c.adopt(n)
		next = c.keep(ctx, n)
		if ctx.Err() != nil {
			break
		}
	}
	c.mu.Lock()
	current := c.current
	c.mu.Unlock()
	if current != nil {
		current.end(errClosed)
	}
}

// connectSomewhere tries the servers in turn. It returns nil if ctx ends first (RpcClient.reconnect).
func (c *Client) connectSomewhere(ctx context.Context, server int) *connection {
	for attempt := 0; ctx.Err() == nil; attempt++ {
		c.gate.pass()
		server = c.undrained(server)
		if n := c.try(ctx, target{server, c.addresses[server]}); n != nil {
			return n
		}
		server = c.after(server)
		turns := (attempt + 1) / len(c.addresses)
		sleep.For(ctx, time.Duration(min(turns+1, turnLimit))*turnDelay)
	}
	return nil
}

// after returns the next server that is in service.
func (c *Client) after(server int) int {
	for {
		server = (server + 1) % len(c.addresses)
		if server == c.options.First || c.options.Absent == nil || !c.options.Absent(server) {
			return server
		}
	}
}

// undrained returns the first server that is not drained, from the given one on. If all are, it returns any.
func (c *Client) undrained(server int) int {
	for range c.addresses {
		if c.options.Drained == nil || !c.options.Drained(server) {
			break
		}
		server = c.after(server)
	}
	return server
}

func (c *Client) try(ctx context.Context, to target) *connection {
	n, err := c.connect(ctx, to.server, to.address)
	if err != nil {
		c.refused(ctx, to.server, err)
		return nil
	}
	return n
}

// refused calls Options.OnRefusal.
func (c *Client) refused(ctx context.Context, server int, err error) {
	if c.options.OnRefusal != nil && ctx.Err() == nil {
		c.options.OnRefusal(server, err)
	}
}

// keep runs health checks and follows redirects until the connection is lost. It returns the index of the next server
// to try.
func (c *Client) keep(ctx context.Context, n *connection) (next int) {
	n.active.Store(time.Now().UnixNano())
	quiet := time.NewTimer(keepAliveTime)
	defer quiet.Stop()
	for {
		next = c.after(n.server)
		select {
		case <-ctx.Done():
			return next
		case <-n.ended:
			c.refused(ctx, n.server, fmt.Errorf("the connection was lost: %w", n.reason))
			return next
		case reset := <-n.redirect:
			c.gate.pass()
			other := c.follow(ctx, n, reset)
			if other == nil {
				n.end(errors.New("the node asked the client to reconnect elsewhere"))
				return next
			}
			c.adopt(other)
			n = other
		case <-n.doubt:
			c.check(ctx, n) // if it fails, the connection has ended
		case <-quiet.C:
			c.gate.pass()
			since := time.Since(time.Unix(0, n.active.Load()))
			if since >= keepAliveTime {
				if !c.check(ctx, n) {
					continue
				}
				since = 0
			}
			quiet.Reset(keepAliveTime - since)
		}
	}
}

// check sends health checks until one succeeds. If none does, it ends the connection (RpcClient.healthCheck).
func (c *Client) check(ctx context.Context, n *connection) bool {
	var err error
	for range healthChecks {
		c.gate.pass()
		call, cancel := context.WithTimeout(ctx, checkTimeout)
		err = n.call(call, rpc.HealthCheckRequest{}, new(rpc.HealthCheckResponse))
		cancel()
		if err == nil {
			return true
		}
		if ctx.Err() != nil || n.over() || unregistered(err) {
			break
		}
	}
	n.end(err)
	return false
}

// unregistered reports whether err means that the node does not know the connection.
func unregistered(err error) bool {
	var answered *rpc.Error
	return errors.As(err, &answered) && answered.Code == rpc.CodeUnregistered
}

// follow connects to a redirect's target while the old connection stays open. It returns nil if there is no target or
// connecting fails.
func (c *Client) follow(ctx context.Context, n *connection, reset rpc.ConnectResetRequest) *connection {
	if reset.ServerIP == "" {
		return nil
	}
	port, err := strconv.Atoi(reset.ServerPort)
	if err != nil {
		return nil
	}
	to := target{n.server, net.JoinHostPort(reset.ServerIP, strconv.Itoa(port+rpc.SDKOffset))}
	for index, address := range c.addresses {
		if address == to.address {
			to.server = index
			return c.try(ctx, to)
		}
	}
	// An unknown server has no index to report.
	return nil
}
