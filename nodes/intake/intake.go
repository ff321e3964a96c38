package intake

import (
	"cmp"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"
)

// The limits of a port that says nothing else. Behind one address there may be thousands of clients: a balancer, a host
// of containers.
const (
	DefaultAll        = 32768
	DefaultPerAddress = DefaultAll / 2
)

const (
	// tellTimeout is how long a connection that is turned away has to hear why.
	tellTimeout = 2 * time.Second
	// toldAtOnce is how many hear it at the same time. Where still more come, they are closed without a word.
	toldAtOnce = 1024
)

// Limits of a port. Zero values mean the defaults.
type Limits struct {
	// All is how many connections there are at once. More wait to be taken in.
	All int
	// PerAddress is how many of them come from one IP address. More are told that they are too many, and closed. (Nacos
	// has such a limit for gRPC, countLimitPerClientIpDefault, which is off unless an operator sets it.)
	PerAddress int
}

// OrDefaults returns the limits with the defaults in place of zeros.
func (l Limits) OrDefaults() Limits {
	return Limits{All: cmp.Or(l.All, DefaultAll), PerAddress: cmp.Or(l.PerAddress, DefaultPerAddress)}
}

// Listener takes in only so many connections. Make it with Listen.
type Listener struct {
	net.Listener
	limits Limits
	// refuse tells connections that they are one too many from their address, and refused counts them.
	refuse  func(net.Conn)
	refused *atomic.Uint64
	telling chan struct{}
	places  chan struct{}
	closed  chan struct{}
	close   func()

	mu sync.Mutex
	// open counts the connections from each address.
	open map[netip.Addr]int
}

// Listen returns a listener that takes in no more connections than the limits say. One that is too many from its
// address is given to refuse, which says so in the port's protocol, and closed after two seconds at most. It is counted
// in refused, which several listeners may share.
func Listen(listener net.Listener, limits Limits, refuse func(net.Conn), refused *atomic.Uint64) *Listener {
	limits = limits.OrDefaults()
	closed := make(chan struct{})
	return &Listener{
		Listener: listener, limits: limits, refuse: refuse, refused: refused,
		places: make(chan struct{}, limits.All), telling: make(chan struct{}, toldAtOnce),
		closed: closed, close: sync.OnceFunc(func() { close(closed) }), open: map[netip.Addr]int{},
	}
}

// Accept waits for the next connection for which there is room.
func (l *Listener) Accept() (net.Conn, error) {
	select {
	case l.places <- struct{}{}:
	case <-l.closed:
		return nil, net.ErrClosed
	}
	for {
		connection, err := l.Listener.Accept()
		if err != nil {
			<-l.places
			return nil, err
		}
		address := addressOf(connection)
		if l.enters(address) {
			return &taken{Conn: connection, leave: sync.OnceFunc(func() { l.leaves(address) })}, nil
		}
		l.refused.Add(1)
		select {
		case l.telling <- struct{}{}:
			go func() {
				defer func() { <-l.telling }()
				_ = connection.SetDeadline(time.Now().Add(tellTimeout)) // it fails if the connection has ended
				l.refuse(connection)
				_ = connection.Close()
			}()
		default:
			_ = connection.Close() // it is not wanted anyway
		}
	}
}

// Close stops listening. Connections stay.
func (l *Listener) Close() error {
	l.close()
	return l.Listener.Close()
}

// addressOf is where a connection comes from; the zero Addr, which is one like others, if that is no IP address.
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
	<-l.places
}

// taken is a connection that was taken in.
type taken struct {
	net.Conn
	// leave makes room for another, once.
	leave func()
}

// Close ends it.
func (t *taken) Close() error {
	t.leave()
	return t.Conn.Close()
}

// CloseWrite ends what is sent, so that the other end reads all of it. Where the connection cannot, it does nothing.
func (t *taken) CloseWrite() error {
	if half, ok := t.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}
