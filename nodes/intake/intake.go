package intake

import (
	"cmp"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"
)

// The default limits. Thousands of clients may share one address, behind a load balancer or on a container host.
const (
	DefaultAll        = 32768
	DefaultPerAddress = DefaultAll / 2
)

const (
	// refusalTimeout limits sending the reason to a refused connection.
	refusalTimeout = 2 * time.Second
	// maxRefusals limits concurrent refusals. Further connections are closed silently.
	maxRefusals = 1024
)

// Limits bounds a port's connections. Zero values select the defaults.
type Limits struct {
	// All limits open connections. Further ones wait in the backlog.
	All int
	// PerAddress limits open connections from one IP address. Further ones get an error and are closed. (Nacos:
	// countLimitPerClientIpDefault, for gRPC only and off by default.)
	PerAddress int
}

// OrDefaults returns the limits with the defaults in place of zeros.
func (l Limits) OrDefaults() Limits {
	return Limits{All: cmp.Or(l.All, DefaultAll), PerAddress: cmp.Or(l.PerAddress, DefaultPerAddress)}
}

// Listener is a net.Listener that enforces Limits. Create it with Listen.
type Listener struct {
	net.Listener
	limits Limits
	// See Listen for refuse and refused.
	refuse   func(net.Conn)
	refused  *atomic.Uint64
	refusing chan struct{}
	slots    chan struct{}
	closed   chan struct{}
	close    func()

	mu sync.Mutex
	// open counts the connections from each address.
	open map[netip.Addr]int
}

// Listen wraps a listener. A connection beyond Limits.PerAddress is passed to refuse, which sends an error in the
// port's protocol, and is closed within two seconds. It is counted in refused, which listeners may share.
func Listen(listener net.Listener, limits Limits, refuse func(net.Conn), refused *atomic.Uint64) *Listener {
	limits = limits.OrDefaults()
	closed := make(chan struct{})
	return &Listener{
		Listener: listener, limits: limits, refuse: refuse, refused: refused,
		slots: make(chan struct{}, limits.All), refusing: make(chan struct{}, maxRefusals),
		closed: closed, close: sync.OnceFunc(func() { close(closed) }), open: map[netip.Addr]int{},
	}
}

// Accept waits for the next connection for which there is room.
func (l *Listener) Accept() (net.Conn, error) {
	select {
	case l.slots <- struct{}{}:
	case <-l.closed:
		return nil, net.ErrClosed
	}
	for {
		connection, err := l.Listener.Accept()
		if err != nil {
			<-l.slots
			return nil, err
		}
		address := addressOf(connection)
		if l.enters(address) {
			return &accepted{Conn: connection, leave: sync.OnceFunc(func() { l.leaves(address) })}, nil
		}
		l.refused.Add(1)
		select {
		case l.refusing <- struct{}{}:
			go func() {
				defer func() { <-l.refusing }()
				_ = connection.SetDeadline(time.Now().Add(refusalTimeout)) // it fails if the connection has ended
				l.refuse(connection)
				_ = connection.Close()
			}()
		default:
			_ = connection.Close()
		}
	}
}

// Close stops listening. Connections stay.
func (l *Listener) Close() error {
	l.close()
	return l.Listener.Close()
}

// addressOf returns the remote IP address. Connections without one share the zero Addr.
func addressOf(connection net.Conn) netip.Addr {
	at, err := netip.ParseAddrPort(connection.RemoteAddr().String())
	if err != nil {
		return netip.Addr{}
	}
	return at.Addr().Unmap()
}

func (l *Listener) enters(address netip.Addr) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.open[address] >= l.limits.PerAddress {
		return false
	}
	l.open[address]++
	return true
}

func (l *Listener) leaves(address netip.Addr) {
	l.mu.Lock()
	l.open[address]--
	if l.open[address] == 0 {
		delete(l.open, address)
	}
	l.mu.Unlock()
	<-l.slots
}

// accepted is a connection that holds a slot.
type accepted struct {
	net.Conn
	// leave releases the slot, once.
	leave func()
}

// Close releases the slot and closes the connection.
func (t *accepted) Close() error {
	t.leave()
	return t.Conn.Close()
}

// CloseWrite half-closes the connection, if it supports that.
func (t *accepted) CloseWrite() error {
	if half, ok := t.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}
