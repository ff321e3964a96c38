package network

import (
	"net/netip"

	"muster/sim/queue"
)

// ListenTCP opens a listening socket. An unspecified or invalid address is the wildcard, and port 0 picks a free port.
// As in Linux, backlog+1 connections can wait. Errors: EADDRINUSE, EADDRNOTAVAIL, EINVAL (the machine is unknown or
// down).
func (n *Network) ListenTCP(q *queue.Queue, h Host, local netip.AddrPort, backlog int) (Socket, Errno) {
	local, err := n.bind(h, canonical(local), false, Options{})
	if err != OK {
		return 0, err
	}
	s := n.create(h, listening)
	s.local, s.backlog, s.keep = local, max(backlog, 0), DefaultKeepAlive
	n.hold(s)
	return s.id, OK
}

// Connect starts a connection. The attempt is complete when the socket is writable. TakeError then returns OK,
// ECONNREFUSED, ETIMEDOUT, EHOSTUNREACH or ECONNRESET. A missing local address or port is chosen automatically.
// Immediate errors: EADDRINUSE, EADDRNOTAVAIL (also if no port is left), EINVAL.
func (n *Network) Connect(q *queue.Queue, h Host, local, remote netip.AddrPort) (Socket, Errno) {
	local, remote, err := n.route(h, canonical(local), remote)
	if err != OK {
		return 0, err
	}
	if local, err = n.bindSource(h, local); err != OK {
		return 0, err
	}
	s := n.create(h, idle)
	s.local, s.keep = local, DefaultKeepAlive
	n.hold(s)
	n.dial(q, s, remote)
	return s.id, OK
}

// route replaces the wildcards among the addresses of a new connection.
func (n *Network) route(h Host, local, remote netip.AddrPort) (_, _ netip.AddrPort, err Errno) {
	remote = canonical(remote)
	if wildcard(remote.Addr()) { // connecting to 0.0.0.0 means this machine, in Linux and in Go
		remote = netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), remote.Port())
	}
	if local.Addr().IsLoopback() && !remote.Addr().IsLoopback() {
		err = EINVAL
	}
	return n.sourceFor(h, local, remote), remote, err
}

// bindSource is bind for a socket that connects.
func (n *Network) bindSource(h Host, local netip.AddrPort) (netip.AddrPort, Errno) {
	bound, err := n.bind(h, local, false, Options{})
	if err == EADDRINUSE && local.Port() == 0 {
		err = EADDRNOTAVAIL
	}
	return bound, err
}

// dial starts the handshake of a bound socket.
func (n *Network) dial(q *queue.Queue, s *socket, remote netip.AddrPort) {
	to, known := n.hostAt(s.host, remote.Addr())
	s.state, s.remote, s.remoteHost = connecting, remote, to
	s.retries, s.stalled = 0, q.Now()
	n.noteSocket(q.Now(), NoteConnect, s)
	if known {
		n.sendSyn(q, s, syn)
	} else {
		n.startARP(q, s)
	}
}

// sourceFor replaces a wildcard with the source address for reaching remote.
func (n *Network) sourceFor(h Host, local, remote netip.AddrPort) netip.AddrPort {
	owner := n.hosts[h]
	if owner == nil || !wildcard(local.Addr()) {
		return local
	}
	address := owner.address
	if remote.Addr().IsLoopback() {
		address = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	}
	return netip.AddrPortFrom(address, local.Port())
}

// Accept takes the connection that has waited longest. Errors: EAGAIN, EBADF, EINVAL (not listening).
func (n *Network) Accept(q *queue.Queue, id Socket) (Socket, Errno) {
	l := n.get(id)
	switch {
	case l == nil:
		return 0, EBADF
	case l.state != listening:
		return 0, EINVAL
	case len(l.whole) == 0:
		return 0, EAGAIN
	}
	s := n.sockets[l.whole[0]]
	l.whole = l.whole[1:]
	s.listener = 0
	n.noteSocket(q.Now(), NoteAccept, s)
	return s.id, OK
}

// Send queues as many bytes as fit into the send buffer, or returns EAGAIN if none do. On a connected UDP socket it
// sends a datagram. Other errors: EPIPE (shut down or closed), ECONNRESET and ETIMEDOUT (once, then EPIPE), ENOTCONN,
// EBADF.
func (n *Network) Send(q *queue.Queue, id Socket, p []byte) (int, Errno) {
	s := n.get(id)
	if s == nil {
		return 0, EBADF
	}
	switch s.state {
	case udp:
		return n.SendTo(q, id, p, netip.AddrPort{})
	case idle:
		return 0, EPIPE
	case listening:
		return 0, ENOTCONN
	case connecting, accepting:
		s.blocked = true
		return 0, EAGAIN
	}
	if s.err != OK {
		return 0, s.takeError()
	}
	if s.state == dead || s.finishing {
		return 0, EPIPE
	}
	if len(p) == 0 {
		return 0, OK
	}
	room := s.sendLimit - int(s.end-s.unacknowledged)
	if room <= 0 {
		s.blocked = true
		return 0, EAGAIN
	}
	if len(p) > room {
		p = p[:room]
		s.blocked = true
	}
	s.chunks = append(s.chunks, append([]byte(nil), p...))
	s.end += uint64(len(p))
	n.transmit(q, s)
	return len(p), OK
}

// Receive reads the available bytes, or one datagram from a UDP socket. Zero bytes with OK mean EOF. Errors: EAGAIN,
// ECONNRESET and ETIMEDOUT (once, then EOF), ENOTCONN, EBADF.
func (n *Network) Receive(q *queue.Queue, id Socket, p []byte) (int, Errno) {
	return n.receive(q, id, p, false)
}

// Peek is like Receive, but leaves the bytes to be read again.
func (n *Network) Peek(q *queue.Queue, id Socket, p []byte) (int, Errno) {
	return n.receive(q, id, p, true)
}

func (n *Network) receive(q *queue.Queue, id Socket, p []byte, peek bool) (int, Errno) {
	s := n.get(id)
	if s == nil {
		return 0, EBADF
	}
	switch s.state {
	case udp:
		size, _, err := n.ReceiveDatagram(id, p, peek)
		return min(size, len(p)), err
	case listening, idle:
		if s.state == idle && s.readClosed {
			return 0, OK
		}
		return 0, ENOTCONN
	case connecting, accepting:
		return 0, EAGAIN
	}
	if s.unreadSize == 0 {
		switch {
		case s.err != OK && !s.finished: // after a FIN, reads return EOF instead of the error
			return 0, s.takeError()
		case s.finished || s.readClosed || s.state == dead || len(p) == 0:
			return 0, OK
		}
		return 0, EAGAIN
	}
	size := 0
	if peek {
		for _, chunk := range s.unread {
			size += copy(p[size:], chunk)
		}
		return size, OK
	}
	for size < len(p) && len(s.unread) > 0 {
		copied := copy(p[size:], s.unread[0])
		size += copied
		if copied == len(s.unread[0]) {
			s.unread[0] = nil
			s.unread = s.unread[1:]
		} else {
			s.unread[0] = s.unread[0][copied:]
		}
	}
	s.unreadSize -= size
	if s.state == open && !s.finished && s.window() >= s.advertised+uint64(s.receiveLimit/2) {
		n.acknowledge(q, s)
	}
	return size, OK
}

// window returns the right edge of the receive window.
func (s *socket) window() uint64 { return s.received + uint64(max(s.receiveLimit-s.unreadSize, 0)) }

// Shutdown closes one or both directions of a connection. Closing the write side sends a FIN. Errors: ENOTCONN, EBADF.
func (n *Network) Shutdown(q *queue.Queue, id Socket, read, write bool) Errno {
	s := n.get(id)
	switch {
	case s == nil:
		return EBADF
	case s.state != open || s.over():
		return ENOTCONN
	}
	if read {
		s.readClosed = true // later data is still acknowledged and readable, as in Linux
		n.wake(s)
	}
	if write && !s.finishing {
		s.finishing = true
		n.transmit(q, s)
		n.wake(s)
	}
	return OK
}

// ShutdownUnconnected closes the read side of a TCP socket that neither listens nor connects. Linux does that although
// it reports ENOTCONN. Any other socket stays as it is.
func (n *Network) ShutdownUnconnected(id Socket) {
	if s := n.get(id); s != nil && s.state == idle {
		s.readClosed = true
		n.wake(s)
	}
}

// Close closes a socket. Queued data is still sent, followed by a FIN. With unread data or a linger of 0 it sends a RST
// instead, as Linux does. A listener's queued connections are reset. Error: EBADF.
func (n *Network) Close(q *queue.Queue, id Socket) Errno {
	s := n.get(id)
	if s == nil {
		return EBADF
	}
	switch s.state {
	case listening:
		n.dismiss(q, s)
	case open:
		if s.unreadSize > 0 || s.abrupt {
			n.abort(q, s)
			return OK
		}
		s.orphan = true
		if !s.finishing {
			s.finishing = true
			n.transmit(q, s)
		}
		n.retire(q, s)
		return OK
	}
	n.remove(q, s)
	return OK
}

// dismiss ends the connections that wait for a listener.
func (n *Network) dismiss(q *queue.Queue, l *socket) {
	for _, child := range l.half {
		n.sockets[child].listener = 0
		n.remove(q, n.sockets[child])
	}
	for _, child := range l.whole {
		n.sockets[child].listener = 0
		n.abort(q, n.sockets[child])
	}
	l.half, l.whole = nil, nil
}

// abort resets a connection from this side.
func (n *Network) abort(q *queue.Queue, s *socket) {
	n.sendFrom(q, s, s.packetFrom(reset, q.Now()))
	n.remove(q, s)
}
