package rpc

import (
	"context"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
)

// link is a reconnecting connection to a peer. It tracks how long requests have gone unanswered.
type link struct {
	*grpc.ClientConn
	connect func(ctx context.Context, network, address string) (net.Conn, error)
	// expiry calls Pool.dropIfUnused. The pool's mutex guards used.
	used   bool
	expiry *time.Timer

	mu sync.Mutex
	// wire is the current connection, or nil before the first.
	wire net.Conn
	// asked is the time of the first request since the last received byte, or zero.
	asked time.Time
}

// Close closes the connection, and stops its timer.
func (l *link) Close() error {
	if l.expiry != nil {
		l.expiry.Stop()
	}
	return l.ClientConn.Close()
}

// ask records that a request goes out.
func (l *link) ask() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.asked.IsZero() {
		l.asked = time.Now()
	}
}

// heard records that something came in.
func (l *link) heard() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.asked = time.Time{}
}

// doubt is called after an unanswered request. It closes the connection if that has been silent too long.
func (l *link) doubt() {
	l.mu.Lock()
	wire := l.wire
	broken := !l.asked.IsZero() && time.Since(l.asked) >= silence
	if broken {
		l.asked = time.Time{} // the next connection starts afresh
	}
	l.mu.Unlock()
	if broken && wire != nil {
		_ = wire.Close()
	}
}

// dial connects with SO_LINGER 0 where the system supports it. An abandoned request must not arrive after a partition
// heals.
func (l *link) dial(ctx context.Context, address string) (net.Conn, error) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	connection, err := l.connect(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	_ = connection.SetReadDeadline(began.Add(max(dialTimeout, 2*time.Since(began)+handshakeSlack)))
	if tcp, ok := connection.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0)
	}
	w := &wire{Conn: connection, link: l}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.wire, l.asked = w, time.Time{}
	return w, nil
}

// wire is one connection of a link.
type wire struct {
	net.Conn
	link *link
	// greeted is set once the peer has sent something.
	greeted bool
}

// Read records that the peer is alive.
func (w *wire) Read(into []byte) (int, error) {
	n, err := w.Conn.Read(into)
	if n > 0 {
		if !w.greeted {
			w.greeted = true
			_ = w.SetReadDeadline(time.Time{})
		}
		w.link.heard()
	}
	return n, err
}
