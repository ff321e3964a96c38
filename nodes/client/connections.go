package client

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// This file keeps HTTP/1.1 connections open between requests. http.Transport hands each request to two further
// goroutines, which took a third of the clients' time in a simulation, and it hides whether a request was sent.

const (
	// idleTimeout is shorter than Tomcat's keep-alive of 20 s, so that the client closes first. A write on a connection
	// that the server is closing would have an unknown outcome.
	idleTimeout = 15 * time.Second
	// writeGrace is how long the write of a request may outlast its reply.
	writeGrace = 50 * time.Millisecond
	// maxIdle is the number of idle connections that a client keeps to one node.
	maxIdle = 2
	// answerLimit is the maximum size of a response's body, in bytes. wireLimit also covers its headers and framing.
	answerLimit = 16 << 20
	wireLimit   = 2 * answerLimit
)

// safeMethods are the methods that have no effect (RFC 9110, section 9.2.1).
var safeMethods = []string{http.MethodGet, http.MethodHead, http.MethodOptions, http.MethodTrace}

// endpoint holds the connections to one node. It is safe for concurrent use.
type endpoint struct {
	// host is the value of the header Host.
	host string
	dial func(context.Context) (net.Conn, error)
	// timeout limits a request, and separately a dial.
	timeout time.Duration

	mutex sync.Mutex
	idle  []*connection // the most recently used one is last
	// dials are those in progress, the oldest first.
	dials []*pendingDial
	// hungUp is set from hangUp until the next request.
	hungUp bool
}

// connection carries one request at a time. A goroutine reads it all the time, and so notices when the node closes it.
type connection struct {
	net.Conn
	// replies gets exactly one value for each request.
	replies chan reply
	// timer closes the connection at its request's deadline, or after idleTimeout.
	timer   *time.Timer
	closing sync.Once
	writing atomic.Bool

	// The endpoint's mutex guards these. awaited is the method of the request whose reply has not begun, or "".
	awaited string
	retired bool
}

// reply is the result of one request.
type reply struct {
	// status is 0 if no complete header arrived. Otherwise err is that of reading the body.
	status int
	body   []byte
	err    error
	// How far the request got: it had a connection, a byte of it was sent, and a byte of a response arrived.
	connected, sent, begun bool
	// keepAlive is set if the connection can carry another request.
	keepAlive bool
}

// roundTrip sends an encoded request, and waits for its reply until the timeout or the end of ctx. If a connection that
// was not dialed for it turns out to be broken, it tries another one, unless the node may have received a request with
// an effect.
func (e *endpoint) roundTrip(ctx context.Context, method string, message []byte) reply {
	if err := ctx.Err(); err != nil {
		return reply{err: err}
	}
	deadline := time.Now().Add(e.timeout)
	for {
		got := e.acquire(ctx, method, deadline)
		if got.err != nil {
			return reply{err: got.err}
		}
		r := e.exchange(ctx, deadline, got.connection, message)
		repeatable := !r.sent || slices.Contains(safeMethods, method)
		hasEnded := ctx.Err() != nil || !time.Now().Before(deadline)
		if got.isFresh || r.begun || !repeatable || hasEnded {
			return r
		}
	}
}

// acquire returns a connection that awaits a reply: an idle one, or else the first that is dialed or becomes free.
func (e *endpoint) acquire(ctx context.Context, method string, deadline time.Time) grant {
	e.mutex.Lock()
	e.hungUp = false
	if c := e.takeIdle(method, deadline); c != nil {
		e.mutex.Unlock()
		return grant{connection: c}
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	w := &waiter{ctx: ctx, method: method, deadline: deadline, granted: make(chan grant, 1)}
	e.startDial(w)
	e.mutex.Unlock()
	return e.await(w)
}

// takeIdle returns an idle connection that now awaits a reply, or nil. The caller holds the mutex.
func (e *endpoint) takeIdle(method string, deadline time.Time) *connection {
	for len(e.idle) > 0 {
		c := e.idle[len(e.idle)-1]
		e.idle = e.idle[:len(e.idle)-1]
		if c.timer.Reset(time.Until(deadline)) { // otherwise it has fired
			c.awaited = method
			return c
		}
	}
	return nil
}

// exchange sends a request on a connection that awaits its reply. It then keeps or closes the connection.
func (e *endpoint) exchange(ctx context.Context, deadline time.Time, c *connection, message []byte) reply {
	stop := context.AfterFunc(ctx, func() { e.close(c) })
	c.writing.Store(true)
	written, err := c.Write(message)
	c.writing.Store(false)
	if err != nil {
		e.close(c)
	}
	r := <-c.replies
	r.connected = true
	r.sent = written > 0
	if err != nil && !r.begun {
		r.err = err
	}
	if r.err != nil && !time.Now().Before(deadline) {
		r.err = context.DeadlineExceeded
	}
	reusable := stop() && err == nil && r.keepAlive
	if !reusable || !e.keep(c) {
		e.close(c)
	}
	return r
}

// keep gives a free connection to the request that has waited longest, or makes it idle. It reports whether it could.
func (e *endpoint) keep(c *connection) bool {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if c.retired {
		return false
	}
	if i := slices.IndexFunc(e.dials, (*pendingDial).isAwaited); i >= 0 {
		return e.dials[i].deliver(grant{connection: c})
	}
	if e.hungUp || len(e.idle) >= maxIdle || !c.timer.Reset(idleTimeout) {
		return false
	}
	e.idle = append(e.idle, c)
	return true
}

// close closes a connection. It may be called repeatedly.
func (e *endpoint) close(c *connection) {
	e.mutex.Lock()
	e.retire(c)
	e.mutex.Unlock()
	c.closing.Do(func() { c.Close() })
}

// retire keeps further requests off a connection. The caller holds the mutex.
func (e *endpoint) retire(c *connection) {
	c.retired = true
	e.idle = slices.DeleteFunc(e.idle, func(other *connection) bool { return other == c })
}

// hangUp closes the connections that carry no request, and the others once they have their replies. It cancels the
// dials for which no request waits.
func (e *endpoint) hangUp() {
	e.mutex.Lock()
	idle := e.idle
	e.idle = nil
	e.hungUp = true
	for _, d := range e.dials {
		if !d.isAwaited() {
			d.cancel()
		}
	}
	e.mutex.Unlock()
	for _, c := range idle {
		e.close(c)
	}
}

// readReplies reads a connection until it ends, or delivers something that no request awaits.
func (e *endpoint) readReplies(c *connection) {
	defer c.timer.Stop()
	defer e.close(c)
	limited := &io.LimitedReader{R: c.Conn}
	reader := bufio.NewReader(limited)
	for {
		limited.N = wireLimit
		_, err := reader.Peek(1)
		method := e.claim(c)
		if method == "" {
			return
		}
		r := reply{err: err}
		if err == nil {
			r = readReply(reader, method)
		}
		if c.writing.Load() { // a node may answer a large request without reading all of it
			c.timer.Reset(writeGrace)
		}
		c.replies <- r
		if !r.keepAlive {
			return
		}
	}
}

// claim returns the method of the request that awaits a connection's input. If there is none, it retires the connection
// and returns "".
func (e *endpoint) claim(c *connection) string {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	method := c.awaited
	c.awaited = ""
	if method == "" {
		e.retire(c)
	}
	return method
}

// readReply reads the response to a request with a method, after any informational ones.
func readReply(reader *bufio.Reader, method string) reply {
	var asked *http.Request // only HEAD changes how a response is read
	if method == http.MethodHead {
		asked = &http.Request{Method: method}
	}
	for {
		response, err := http.ReadResponse(reader, asked)
		switch {
		case err != nil:
			return reply{begun: true, err: err}
		case response.StatusCode == http.StatusSwitchingProtocols:
			// Nacos's controllers can return 101 by mistake. Its body is the connection itself and never ends.
			return reply{begun: true, status: response.StatusCode}
		case response.StatusCode/100 != 1:
			body, err := readBody(response)
			complete := err == nil && len(body) <= answerLimit && reader.Buffered() == 0
			return reply{
				begun: true, status: response.StatusCode, body: body, err: err, keepAlive: complete && !response.Close,
			}
		}
	}
}

// readBody reads a response's body, up to one byte beyond answerLimit.
func readBody(response *http.Response) ([]byte, error) {
	if response.Body == http.NoBody {
		return nil, nil
	}
	if response.ContentLength < 0 || response.ContentLength > answerLimit {
		return io.ReadAll(io.LimitReader(response.Body, answerLimit+1))
	}
	body := make([]byte, response.ContentLength)
	n, err := io.ReadFull(response.Body, body)
	return body[:n], err
}
