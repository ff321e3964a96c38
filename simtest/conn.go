package simtest

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"time"

	"muster/sim"
)

// Errors that end a wait.
var (
	errLate      error = os.ErrDeadlineExceeded
	errOver            = net.ErrClosed
	errAfterTest       = fmt.Errorf("%w: a World and its clients work only until their test's function returns",
		errOver)
	errWaitLimit = errors.New("timed out after one hour of simulated time without a response")
)

// conn is the test's end of a connection. Write and Close never block, because the caller may hold a mutex. They take
// effect once all of the test's goroutines block.
type conn struct {
	scheduler *scheduler
	socket    sim.Socket
	network   string
	local     net.Addr
	remote    net.Addr

	// Under the scheduler's mutex.
	unsent           [][]byte
	finishing        bool // CloseWrite was called
	closed           bool
	failed           error // the error of an earlier Write
	reading, writing time.Time
}

// open wraps a socket. The caller holds the turn.
func (s *scheduler) open(network string, socket sim.Socket) *conn {
	c := &conn{scheduler: s, socket: socket, network: network,
		local: addressOf(network, socket.Local()), remote: addressOf(network, socket.Remote())}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.conns = append(s.conns, c)
	return c
}

// flush sends as much buffered data as fits, and reports whether the connection is closed. The scheduler calls it.
func (c *conn) flush() bool {
	for len(c.unsent) > 0 {
		n, err := c.socket.Write(c.unsent[0])
		if errors.Is(err, sim.ErrWait) {
			return false
		}
		if err != nil {
			c.failed, c.unsent = err, nil
			break
		}
		c.captureSend(c.unsent[0][:n])
		if c.unsent[0] = c.unsent[0][n:]; len(c.unsent[0]) == 0 {
			c.unsent = c.unsent[1:]
		}
	}
	switch {
	case c.closed:
		_ = c.socket.Close() // it may have been reset
		return true
	case c.finishing:
		c.finishing = false
		_ = c.socket.CloseWrite()
	}
	return false
}

// Read blocks in simulated time until data arrives.
func (c *conn) Read(p []byte) (int, error) {
	what := "read " + c.local.String() + " " + c.remote.String()
	ready := func() bool { return c.closed || c.socket.Readable() } // called under the scheduler's mutex
	for {
		if c.isClosed() {
			return 0, c.fail("read", net.ErrClosed)
		}
		err := c.scheduler.wait(turn{what: what, ready: ready, deadline: &c.reading})
		if err != nil {
			return 0, c.fail("read", err)
		}
		n, err := c.socket.Read(p)
		switch {
		case errors.Is(err, sim.ErrWait):
			continue
		case err == io.EOF:
			return 0, io.EOF
		case err != nil:
			return n, c.fail("read", err)
		}
		return n, nil
	}
}

func (c *conn) isClosed() bool {
	c.scheduler.mutex.Lock()
	defer c.scheduler.mutex.Unlock()
	return c.closed
}

// Write buffers all of p. A failure to send it is returned by a later Write.
func (c *conn) Write(p []byte) (int, error) {
	err := c.change(func() error {
		switch {
		case c.closed:
			return net.ErrClosed
		case c.failed != nil:
			return c.failed
		case !c.writing.IsZero() && !time.Now().Before(c.writing):
			return errLate
		}
		c.unsent = append(c.unsent, slices.Clone(p))
		return nil
	})
	if err != nil {
		return 0, c.fail("write", err)
	}
	return len(p), nil
}

// CloseWrite shuts down the sending side.
func (c *conn) CloseWrite() error {
	return c.change(func() error { c.finishing = true; return nil })
}

// Close closes the connection after sending the buffered data.
func (c *conn) Close() error {
	err := c.change(func() error {
		if c.closed {
			return net.ErrClosed
		}
		c.closed = true
		return nil
	})
	if err != nil {
		return c.fail("close", err)
	}
	return nil
}

// change calls do under the scheduler's mutex and wakes the scheduler.
func (c *conn) change(do func() error) error {
	c.scheduler.mutex.Lock()
	defer c.scheduler.mutex.Unlock()
	defer c.scheduler.poke()
	return do()
}

func (c *conn) fail(what string, err error) error {
	return &net.OpError{Op: what, Net: c.network, Source: c.local, Addr: c.remote, Err: err}
}

func (c *conn) LocalAddr() net.Addr  { return c.local }
func (c *conn) RemoteAddr() net.Addr { return c.remote }

func (c *conn) SetReadDeadline(at time.Time) error {
	return c.change(func() error { c.reading = at; return nil })
}

func (c *conn) SetWriteDeadline(at time.Time) error {
	return c.change(func() error { c.writing = at; return nil })
}

func (c *conn) SetDeadline(at time.Time) error {
	return errors.Join(c.SetReadDeadline(at), c.SetWriteDeadline(at))
}

// listener takes connections from the world's programs.
type listener struct {
	scheduler *scheduler
	socket    sim.Socket
	address   net.Addr
}

// Accept waits until a program connects.
func (l *listener) Accept() (net.Conn, error) {
	if err := l.scheduler.wait(turn{what: "accept " + l.address.String(), ready: l.socket.Readable}); err != nil {
		return nil, l.fail("accept", err)
	}
	socket, err := l.socket.Accept()
	if err != nil {
		return nil, l.fail("accept", err)
	}
	return l.scheduler.open("tcp", socket), nil
}

func (l *listener) Close() error {
	if err := l.scheduler.wait(turn{what: "close " + l.address.String()}); err != nil {
		return l.fail("close", err)
	}
	return l.socket.Close()
}

func (l *listener) Addr() net.Addr { return l.address }

func (l *listener) fail(what string, err error) error {
	return &net.OpError{Op: what, Net: "tcp", Addr: l.address, Err: err}
}
