package network

import (
	"time"

	"muster/sim/queue"
)

// Family says which packets a socket with a wildcard address takes. The network carries only IPv4.
type Family uint8

// The families of sockets.
const (
	IPv4      Family = iota
	DualStack        // an IPv6 socket that also takes IPv4
	IPv6             // it takes nothing, and shares its port with an IPv4 socket
)

// Options are the settings of a socket from OpenTCP or OpenUDP. Connections inherit their listener's options.
type Options struct {
	Family Family
	// ReuseAddress lets sockets that all have it bind one address, unless one of them listens (SO_REUSEADDR).
	ReuseAddress bool
	// ReusePort lets sockets that all have it share the connections or datagrams for one address (SO_REUSEPORT).
	ReusePort bool
	KeepAlive KeepAlive
	// UserTimeout, unless 0, ends a connection whose data has been unacknowledged, or held up by a closed window, for
	// that long. It also replaces KeepAlive.Probes (TCP_USER_TIMEOUT).
	UserTimeout time.Duration
	// DeferAccept keeps a connection from Accept until data arrives, or for at least that long (TCP_DEFER_ACCEPT).
	DeferAccept time.Duration
}

// SetOptions replaces a socket's options. Error: EBADF.
func (n *Network) SetOptions(q *queue.Queue, id Socket, o Options) Errno {
	s := n.get(id)
	if s == nil {
		return EBADF
	}
	s.options = o
	if s.keep != o.KeepAlive {
		s.keep, s.watching = o.KeepAlive, false
		n.watch(q, s)
	}
	return OK
}

// Linux's bounds on socket buffers, in payload bytes (net.core.rmem_max and wmem_max).
const (
	smallestBuffer = 2304
	largestBuffer  = 208 << 10
)

// SetLinger with false sets SO_LINGER to 0: Close then discards unsent data and sends a RST. For a positive linger
// time, see Lingers. Errors: EBADF, and EINVAL for a UDP socket.
func (n *Network) SetLinger(id Socket, linger bool) Errno {
	s := n.get(id)
	switch {
	case s == nil:
		return EBADF
	case s.state == udp:
		return EINVAL
	}
	s.abrupt = !linger
	return OK
}

// SetReceiveBuffer sets SO_RCVBUF in bytes, within Linux's bounds. Error: EBADF.
func (n *Network) SetReceiveBuffer(id Socket, size int) Errno {
	s := n.get(id)
	if s == nil {
		return EBADF
	}
	size = min(max(size, smallestBuffer), largestBuffer)
	if s.state == udp {
		size *= 2 // Linux doubles it to allow for overhead
	}
	s.receiveLimit = size
	return OK
}

// SetSendBuffer sets SO_SNDBUF in bytes, within Linux's bounds. Error: EBADF.
func (n *Network) SetSendBuffer(id Socket, size int) Errno {
	s := n.get(id)
	if s == nil {
		return EBADF
	}
	s.sendLimit = min(max(size, smallestBuffer), largestBuffer)
	return OK
}
