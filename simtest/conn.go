package simtest

import (
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"time"

	"muster/sim"
)

// The ends of a wait that are nobody's turn.
var (
	errLate     error = os.ErrDeadlineExceeded
	errOver           = net.ErrClosed
	errPatience       = errors.New("nothing has come for an hour of simulated time")
)

// conn is the test's end of a connection into the world. Writing and closing do not wait, since the test may hold a
// mutex meanwhile: they are done as soon as all of the test waits.
type conn struct {
	referee *referee
	socket  sim.Socket
	network string
	local   net.Addr
	remote  net.Addr

	// Under the referee's mutex.
	unsent           [][]byte
	finishing        bool // CloseWrite was called
	closed           bool
	failed           error // what became of an earlier Write
	reading, writing time.Time
}

// open makes a connection of a socket. It is the caller's turn.
func (r *referee) open(network string, socket sim.Socket) *conn {
	c := &conn{referee: r, socket: socket, network: network,
		local: addressOf(network, socket.Local()), remote: addressOf(network, socket.Remote())}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.conns = append(r.conns, c)
	return c
}

// flush sends what was written, as far as there is room. It reports whether the connection is done with. The referee
// calls it.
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

// Read waits until something has come, and lets simulated time pass meanwhile.
func (c *conn) Read(p []byte) (int, error) {
	what := "read " + c.local.String() + " " + c.remote.String()
	for {
		if c.isClosed() {
			return 0, c.fail("read", net.ErrClosed)
		}
		err := c.referee.wait(turn{what: what, ready: c.socket.Readable, deadline: &c.reading})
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
	c.referee.mutex.Lock()
	defer c.referee.mutex.Unlock()
	return c.closed
}

// Write takes all bytes at once, as a kernel with a large buffer does. What becomes of them, a later call says.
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

// CloseWrite tells the other side that nothing more comes.
func (c *conn) CloseWrite() error {
	return c.change(func() error { c.finishing = true; return nil })
}

// Close lets what was written arrive.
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

// change does something to c that the referee has to look at.
func (c *conn) change(do func() error) error {
	c.referee.mutex.Lock()
	defer c.referee.mutex.Unlock()
	defer c.referee.poke()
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
	referee *referee
	socket  sim.Socket
	address net.Addr
}

// Accept waits until a program connects.
func (l *listener) Accept() (net.Conn, error) {
	if err := l.referee.wait(turn{what: "accept " + l.address.String(), ready: l.socket.Readable}); err != nil {
		return nil, l.fail("accept", err)
	}
	socket, err := l.socket.Accept()
	if err != nil {
		return nil, l.fail("accept", err)
	}
	return l.referee.open("tcp", socket), nil
}

func (l *listener) Close() error {
	if err := l.referee.wait(turn{what: "close " + l.address.String()}); err != nil {
		return l.fail("close", err)
	}
	return l.socket.Close()
}

func (l *listener) Addr() net.Addr { return l.address }

func (l *listener) fail(what string, err error) error {
	return &net.OpError{Op: what, Net: "tcp", Addr: l.address, Err: err}
}
