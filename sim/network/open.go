package network

import (
	"net/netip"
	"slices"

	"muster/sim/queue"
)

// The functions of this file set a socket up in steps, as Linux's system calls do. ListenTCP, Connect and BindUDP take
// all steps at once.

// OpenTCP returns a TCP socket without an address, and with keep-alive off.
func (n *Network) OpenTCP(h Host) Socket { return n.create(h, idle).id }

// OpenUDP returns a UDP socket without an address. It gets a free port when it first sends or connects.
func (n *Network) OpenUDP(h Host) Socket { return n.create(h, udp).id }

// Bind gives a socket its local address; see ListenTCP. Errors: EBADF, EADDRINUSE, EADDRNOTAVAIL, EINVAL (it has one).
func (n *Network) Bind(id Socket, local netip.AddrPort) Errno {
	s := n.get(id)
	switch {
	case s == nil:
		return EBADF
	case s.local.Port() != 0:
		return EINVAL
	}
	if s.state == idle && local.Port() != 0 && !s.options.ReuseAddress {
		for _, other := range n.sockets { // accepted connections, which are not in n.ports
			if other.host == s.host && other.state == open && other.local.Port() == local.Port() &&
				other.excludes(local.Addr().Unmap(), s.options) {
				return EADDRINUSE
			}
		}
	}
	local, err := n.bind(s.host, canonical(local), s.state == udp, s.options)
	if err == OK {
		s.local = local
		n.hold(s)
	}
	return err
}

// bindAny binds a socket to the wildcard address and a free port, unless it is bound.
func (n *Network) bindAny(s *socket) Errno {
	if s.bound {
		return OK
	}
	return n.Bind(s.id, netip.AddrPortFrom(netip.IPv4Unspecified(), 0))
}

// Listen makes a TCP socket accept connections, or changes its backlog. Errors: EBADF, EADDRINUSE, EINVAL.
func (n *Network) Listen(id Socket, backlog int) Errno {
	s := n.get(id)
	switch {
	case s == nil:
		return EBADF
	case s.state != idle && s.state != listening:
		return EINVAL
	}
	if err := n.bindAny(s); err != OK {
		return err
	}
	if n.anyOther(s, func(other *socket) bool { return other.excludes(s.local.Addr(), s.options) }) {
		return EADDRINUSE
	}
	s.state, s.backlog = listening, max(backlog, 0)
	return OK
}

// anyOther reports whether f holds for another socket that is bound to the TCP port of s.
func (n *Network) anyOther(s *socket, f func(other *socket) bool) bool {
	return slices.ContainsFunc(n.ports[port{s.host, false, s.local.Port()}], func(id Socket) bool {
		return id != s.id && f(n.sockets[id])
	})
}

// StopListening resets the connections that wait for a listener, which keeps its address. Errors: EBADF, ENOTCONN.
func (n *Network) StopListening(q *queue.Queue, id Socket) Errno {
	s := n.get(id)
	switch {
	case s == nil:
		return EBADF
	case s.state != listening:
		return ENOTCONN
	}
	n.dismiss(q, s)
	s.state = idle
	n.wake(s)
	return OK
}

// Dial starts the connection of a TCP socket, or tries again after a failure; see Connect. Further errors: EBADF,
// EALREADY, EISCONN.
func (n *Network) Dial(q *queue.Queue, id Socket, remote netip.AddrPort) Errno {
	s := n.get(id)
	switch {
	case s == nil:
		return EBADF
	case s.state == connecting:
		return EALREADY
	case s.state != idle && (s.state != dead || s.peer != 0):
		return EISCONN
	}
	local, remote, err := n.route(s.host, s.local, remote)
	if err == OK && !s.bound {
		local, err = n.bindSource(s.host, local)
	}
	if err != OK {
		return err
	}
	if s.bound && n.anyOther(s, func(other *socket) bool {
		return other.state != dead && other.local == local && other.remote == remote
	}) {
		return EADDRNOTAVAIL
	}
	s.local, s.err = local, OK
	s.readClosed = s.readClosed && s.state == idle // a failed attempt undoes ShutdownUnconnected
	if !s.bound {
		n.hold(s)
	}
	n.dial(q, s, remote)
	return OK
}
