package network

import "time"

// Readiness is what poll(2) reports of a socket.
type Readiness struct {
	Readable, Writable bool
	Failed             bool // TakeError has an error
	PeerClosed         bool // no more data will arrive
	Closed             bool // and none can be sent
}

// Poll returns a socket's readiness. If it is not writable, TakeReady will list it when it is.
func (n *Network) Poll(id Socket) Readiness {
	s := n.get(id)
	if s == nil {
		return Readiness{Readable: true, Writable: true, Closed: true}
	}
	r := Readiness{Readable: s.state != idle && n.Readable(id), Writable: s.writable(), Failed: s.err != OK}
	switch s.state {
	case udp:
		r.Readable = len(s.datagrams) > 0
	case idle:
		r.Readable, r.PeerClosed, r.Closed = s.readClosed, s.readClosed, true
	case dead:
		r.PeerClosed, r.Closed = true, true
	case open:
		r.PeerClosed = s.finished || s.readClosed
		r.Closed = r.PeerClosed && s.finishing
		s.blocked = s.blocked || !r.Writable
	}
	return r
}

// Lingers reports whether a closed socket still waits for its data or its FIN to be acknowledged.
func (n *Network) Lingers(id Socket) bool {
	s := n.sockets[id]
	return s != nil && s.orphan && !s.done()
}

// TCPState is the state of a TCP socket, with Linux's numbers.
type TCPState uint8

// The states that a program can see.
const (
	Established TCPState = 1
	SynSent     TCPState = 2
	FinWait1    TCPState = 4
	FinWait2    TCPState = 5
	Closed      TCPState = 7 // also a UDP socket
	CloseWait   TCPState = 8
	LastAck     TCPState = 9
	Listening   TCPState = 10
)

// Status describes a socket for getsockopt(2) and ioctl(2). Amounts are in bytes.
type Status struct {
	State                     TCPState
	SendBuffer, ReceiveBuffer int
	Unread                    int // for UDP, of the next datagram
	Unsent, Unacknowledged    int // Unacknowledged includes Unsent
	Acknowledged, Received    uint64

	Waiting, Backlog int // connections, of a listener

	Retries, Probes    int // unanswered retransmissions and keep-alive probes
	RoundTrip, Timeout time.Duration
}

// Status returns a socket's status, or zero for an unknown socket.
func (n *Network) Status(id Socket) Status {
	s := n.get(id)
	if s == nil {
		return Status{}
	}
	status := Status{
		State: s.tcpState(), SendBuffer: s.sendLimit, ReceiveBuffer: s.receiveLimit, Unread: s.unreadSize,
		Unsent: int(s.end - min(s.next, s.end)), Unacknowledged: int(s.end - min(s.unacknowledged, s.end)),
		Acknowledged: s.unacknowledged, Received: s.received, Waiting: len(s.whole), Backlog: s.backlog,
		Retries: s.retries, Probes: s.probes, RoundTrip: time.Duration(s.roundTrip), Timeout: time.Duration(s.rto()),
	}
	if len(s.datagrams) > 0 {
		status.Unread = len(s.datagrams[0].data)
	}
	return status
}

func (s *socket) tcpState() TCPState {
	switch {
	case s.state == listening:
		return Listening
	case s.state == connecting:
		return SynSent
	case s.state != open || s.over():
		return Closed
	case s.finished && s.finishing:
		return LastAck
	case s.finished:
		return CloseWait
	case s.done():
		return FinWait2
	case s.finishing:
		return FinWait1
	}
	return Established
}
