package network

import (
	"net/netip"

	"muster/sim/queue"
)

// BindUDP opens a UDP socket. An unspecified or invalid address is the wildcard, and port 0 picks a free port. Errors:
// EADDRINUSE, EADDRNOTAVAIL, EINVAL (the machine is unknown or down).
func (n *Network) BindUDP(q *queue.Queue, h Host, local netip.AddrPort) (Socket, Errno) {
	local, err := n.bind(h, canonical(local), true, Options{})
	if err != OK {
		return 0, err
	}
	s := n.create(h, udp)
	s.local = local
	n.hold(s)
	return s.id, OK
}

// ConnectUDP sets a UDP socket's default destination and only source. If nothing listens there, a later call returns
// ECONNREFUSED. Errors: EBADF, EINVAL (not UDP), EADDRNOTAVAIL (no address).
func (n *Network) ConnectUDP(q *queue.Queue, id Socket, remote netip.AddrPort) Errno {
	s := n.get(id)
	remote = canonical(remote)
	switch {
	case s == nil:
		return EBADF
	case s.state != udp:
		return EINVAL
	case wildcard(remote.Addr()):
		return EADDRNOTAVAIL
	}
	if err := n.bindAny(s); err != OK {
		return err
	}
	s.remote = remote
	s.local = n.sourceFor(s.host, s.local, remote)
	return OK
}

// SendTo sends a datagram, to the connected peer if to is invalid. Success does not imply delivery. Errors: EMSGSIZE
// (over 65507 bytes), EDESTADDRREQ, EINVAL (from loopback to another host, or to port 0), EBADF, and ECONNREFUSED for
// an earlier datagram.
func (n *Network) SendTo(q *queue.Queue, id Socket, p []byte, to netip.AddrPort) (int, Errno) {
	return n.SendDatagram(q, id, p, Header{To: to})
}

// Header is what accompanies a datagram.
type Header struct {
	From, To netip.AddrPort
	TOS, TTL uint8
}

// SendDatagram is like SendTo. If h.From has an address, which must be one of the machine's, it replaces the socket's.
func (n *Network) SendDatagram(q *queue.Queue, id Socket, p []byte, h Header) (int, Errno) {
	s := n.get(id)
	if s == nil || s.state != udp {
		return 0, EBADF
	}
	if s.err != OK {
		return 0, s.takeError()
	}
	if err := n.bindAny(s); err != OK {
		return 0, err
	}
	from, to := s.local, canonical(h.To)
	if a := h.From.Addr(); !wildcard(a) {
		if !a.IsLoopback() && a != n.hosts[s.host].address {
			return 0, EINVAL
		}
		from = netip.AddrPortFrom(a, from.Port())
	}
	if !to.IsValid() {
		to = s.remote
	}
	switch {
	case !to.IsValid():
		return 0, EDESTADDRREQ
	case to.Port() == 0 && to != s.remote:
		return 0, EINVAL
	case len(p) > largestDatagram:
		return 0, EMSGSIZE
	case from.Addr().IsLoopback() && !to.Addr().IsLoopback():
		return 0, EINVAL
	}
	host, known := n.hostAt(s.host, to.Addr())
	if !known {
		return len(p), OK
	}
	d := packet{kind: datagram, from: s.host, to: host, source: s.id, left: q.Now(), tos: h.TOS, ttl: h.TTL,
		sourceAddress: n.sourceFor(s.host, from, to), destinationAddress: to, data: append([]byte(nil), p...)}
	heldUntil := s.arrival
	s.arrival = 0
	d.isHeld = heldUntil > 0
	n.post(q, d, heldUntil)
	if l := n.link(s.host, host); l.Duplicate > 0 && l.stream.Chance(l.Duplicate) {
		l.counters.Duplicated++
		n.post(q, d, heldUntil)
	}
	return len(p), OK
}

// ReceiveFrom reads the datagram that has waited longest and returns its size; what does not fit into p is lost.
// Errors: EAGAIN, EBADF, ECONNREFUSED.
func (n *Network) ReceiveFrom(q *queue.Queue, id Socket, p []byte) (int, netip.AddrPort, Errno) {
	size, h, err := n.ReceiveDatagram(id, p, false)
	return size, h.From, err
}

// ReceiveDatagram is like ReceiveFrom. With peek, the datagram stays to be read again.
func (n *Network) ReceiveDatagram(id Socket, p []byte, peek bool) (int, Header, Errno) {
	s := n.get(id)
	switch {
	case s == nil || s.state != udp:
		return 0, Header{}, EBADF
	case s.err != OK:
		return 0, Header{}, s.takeError()
	case len(s.datagrams) == 0:
		return 0, Header{}, EAGAIN
	}
	m := s.datagrams[0]
	if !peek {
		s.datagrams[0] = message{}
		s.datagrams = s.datagrams[1:]
		s.charge -= len(m.data) + datagramCharge
	}
	copy(p, m.data)
	return len(m.data), m.Header, OK
}

func (n *Network) arriveDatagram(q *queue.Queue, p *packet) {
	if p.destinationAddress == ResolverAddress {
		n.arriveQuestion(q, p)
		return
	}
	s := n.receiver(p, udp)
	if s == nil {
		n.notePacket(q.Now(), NoteDiscarded, p)
		n.refuse(q, p)
		return
	}
	if n.losesAnswer(q, s, p) {
		return
	}
	charge := len(p.data) + datagramCharge
	if s.charge+charge > s.receiveLimit {
		n.notePacket(q.Now(), NoteDiscarded, p)
		return
	}
	s.charge += charge
	s.datagrams = append(s.datagrams, message{Header{p.sourceAddress, p.destinationAddress, p.tos, p.ttl}, p.data})
	n.notePacket(q.Now(), NoteDelivered, p)
	n.wake(s)
}

// arriveUnreachable handles an ICMP error. As in Linux, only a connected socket sees it.
func (n *Network) arriveUnreachable(p *packet) {
	if s := n.sockets[p.destination]; s != nil && s.state == udp && s.remote == p.sourceAddress {
		s.err = ECONNREFUSED
		n.wake(s)
	}
}
