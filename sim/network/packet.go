package network

import (
	"net/netip"

	"muster/sim/queue"
)

type packetKind uint8

const (
	syn packetKind = iota
	synAck
	opened      // the ACK that completes the handshake
	data        // bytes from sequence on
	fin         // the end of the stream, at sequence
	ack         // an acknowledgement or window update
	probe       // asks for an ack
	reset       // RST
	datagram    // UDP
	unreachable // ICMP port unreachable
)

// packet is a packet in flight.
type packet struct {
	kind                              packetKind
	tos, ttl                          uint8 // of a datagram
	isFromDialer                      bool  // its sender has opened its TCP connection
	isHeld                            bool  // it is a datagram that later ones overtake; see Hold
	from, to                          Host
	source, destination               Socket // 0 where the sender cannot know it
	sourceAddress, destinationAddress netip.AddrPort
	sequence                          uint64
	acknowledged, edge                uint64 // what its sender has received, and where the window ends
	left                              int64  // when it was sent
	data                              []byte
}

// packetFrom addresses a packet to the other end of a connection.
func (s *socket) packetFrom(kind packetKind, now int64) packet {
	return packet{kind: kind, from: s.host, to: s.remoteHost, source: s.id, destination: s.peer,
		sourceAddress: s.local, destinationAddress: s.remote, left: now, isFromDialer: !s.isAccepted}
}

// answer addresses a packet to where p came from.
func (p *packet) answer(kind packetKind, now int64) packet {
	return packet{kind: kind, from: p.to, to: p.from, source: p.destination, destination: p.source,
		sourceAddress: p.destinationAddress, destinationAddress: p.sourceAddress, left: now,
		isFromDialer: p.kind != datagram && !p.isFromDialer}
}

// sendFrom sends a connection's packet, keeping its packets in order.
func (n *Network) sendFrom(q *queue.Queue, s *socket, p packet) {
	if n.resegments && p.kind == data {
		n.sendResegmented(q, s, p)
		return
	}
	s.arrival = n.post(q, p, s.arrival)
}

// post sends a packet through its link's faults. It returns the arrival time, which is at least notBefore, or notBefore
// if the packet does not get through.
func (n *Network) post(q *queue.Queue, p packet, notBefore int64) int64 {
	l := n.link(p.from, p.to)
	switch f := l.fate(&p); f {
	case arrives:
		return n.launch(q, l, p, notBefore)
	case waits:
		l.held = append(l.held, p)
		n.notePacket(q.Now(), NoteClogged, &p)
		n.lose(q, &p) // as far as the sender can tell
	default:
		n.drop(q, f, &p)
	}
	return notBefore
}

// launch schedules a packet's arrival, no earlier than notBefore, and returns that time.
func (n *Network) launch(q *queue.Queue, l *link, p packet, notBefore int64) int64 {
	now := q.Now() + n.ahead // by the clock of the program that sends it
	delay := l.delay(now, len(p.data))
	at := max(now+delay, notBefore)
	switch {
	case p.kind != datagram, p.isHeld:
	case l.Reorder > 0 && l.stream.Chance(l.Reorder):
		at += l.stream.Int64N(9*delay + 1)
		l.counters.Reordered++
	default:
		at = max(at, l.ordered)
		l.ordered = at
	}
	var place int32
	if last := len(n.holes) - 1; last >= 0 {
		place = n.holes[last]
		n.holes = n.holes[:last]
		n.packets[place] = p
	} else {
		place = int32(len(n.packets))
		n.packets = append(n.packets, p)
	}
	n.launched = place
	q.Push(at-q.Now(), queue.Event{Kind: KindPacket, Host: int32(p.to), ID: place})
	return at
}

// drop handles a packet that its link lost, cut or rejected.
func (n *Network) drop(q *queue.Queue, f fate, p *packet) {
	switch f {
	case isRejected:
		n.notePacket(q.Now(), NoteRejected, p)
		n.reject(q, p)
	case isCut:
		n.notePacket(q.Now(), NoteCut, p)
	default:
		n.notePacket(q.Now(), NoteLost, p)
	}
	n.lose(q, p)
}

// refusal returns the RST or ICMP error for a packet. A refusal itself gets none.
func (p *packet) refusal(now int64) (answer packet, ok bool) {
	switch p.kind {
	case reset, unreachable:
		return packet{}, false
	case datagram:
		return p.answer(unreachable, now), true
	}
	return p.answer(reset, now), true
}

// refuse answers a packet that has no socket.
func (n *Network) refuse(q *queue.Queue, p *packet) {
	if answer, ok := p.refusal(q.Now()); ok {
		n.post(q, answer, 0)
	}
}

// reject refuses a packet as a firewall does. The firewall does not reject its own answer.
func (n *Network) reject(q *queue.Queue, p *packet) {
	back := n.link(p.to, p.from)
	reversed := p.answer(p.kind, q.Now())
	if cut, reject := back.blocks(&reversed); !reject || cut {
		n.refuse(q, p)
	} else if answer, ok := p.refusal(q.Now()); ok {
		n.launch(q, back, answer, 0)
	}
}

// lose starts the timers that will detect a packet's loss. Without loss no timer is needed, because the ACK always
// comes first.
func (n *Network) lose(q *queue.Queue, p *packet) {
	source, destination := n.sockets[p.source], n.sockets[p.destination]
	switch p.kind {
	case syn, data, fin:
		n.arm(q, source, p.left)
	case synAck: // both sides keep waiting
		n.arm(q, source, p.left)
		if destination != nil && destination.state == connecting {
			n.arm(q, destination, destination.sent)
		}
	case opened:
		if destination != nil && destination.state == accepting {
			n.arm(q, destination, destination.sent)
		}
	case ack, reset: // the other side keeps waiting
		switch {
		case destination == nil:
		case destination.state == connecting:
			n.arm(q, destination, destination.sent)
		case destination.next > destination.unacknowledged:
			n.arm(q, destination, q.Now())
		default:
			n.watch(q, destination)
		}
	}
}

// arrive takes a packet off the link.
func (n *Network) arrive(q *queue.Queue, p *packet) {
	l := n.link(p.from, p.to)
	if !n.isUp(p.to, p.destinationAddress.Addr()) {
		n.unheard(q, l, p)
		return
	}
	l.counters.Delivered++
	l.bytesDelivered += uint64(len(p.data))
	switch p.kind {
	case syn:
		n.arriveSyn(q, p)
		return
	case datagram:
		n.arriveDatagram(q, p)
		return
	case unreachable:
		n.arriveUnreachable(p)
		return
	}
	s := n.sockets[p.destination]
	if s == nil || s.state == dead || s.peer != p.source && s.state != connecting {
		n.refuse(q, p)
		return
	}
	n.arriveSegment(q, s, p)
}

func (n *Network) arriveSegment(q *queue.Queue, s *socket, p *packet) {
	s.heard, s.probes = q.Now(), 0
	if s.state == accepting && p.kind != reset && !n.accepted(q, s, p) {
		return
	}
	switch p.kind {
	case synAck:
		if s.state == connecting {
			n.connected(q, s, p)
		}
		n.sendFrom(q, s, s.packetFrom(opened, q.Now()))
	case data:
		n.arriveData(q, s, p)
	case fin:
		n.arriveFin(q, s, p)
	case ack:
		n.acknowledged(q, s, p.acknowledged, p.edge)
	case probe:
		n.sendAck(q, s)
	case reset:
		n.reset(q, s)
	}
}

// arriveData handles a data packet.
func (n *Network) arriveData(q *queue.Queue, s *socket, p *packet) {
	if s.orphan { // nobody will read them
		n.abort(q, s)
		return
	}
	if n.losesAnswer(q, s, p) {
		n.reset(q, s)
		return
	}
	if p.sequence > s.received {
		n.notePacket(q.Now(), NoteDiscarded, p) // out of order; the sender's timer is already running
		return
	}
	end := p.sequence + uint64(len(p.data))
	if s.received < end && s.readClosed && s.finishing { // its program neither reads nor writes any more
		n.sendFrom(q, s, s.packetFrom(reset, q.Now()))
		n.reset(q, s)
		return
	}
	if s.received < end {
		fresh := p.data[s.received-p.sequence:]
		s.unread = append(s.unread, fresh)
		s.unreadSize += len(fresh)
		s.received = end
		n.notePacket(q.Now(), NoteDelivered, p)
		n.wake(s)
	}
	n.acknowledge(q, s)
}

// arriveFin handles a FIN.
func (n *Network) arriveFin(q *queue.Queue, s *socket, p *packet) {
	if p.sequence > s.received {
		return // as in arriveData
	}
	if !s.finished {
		s.finished = true
		s.received++
		n.noteSocket(q.Now(), NoteFinished, s)
		n.wake(s)
	}
	n.acknowledge(q, s)
	if s.orphan && s.done() {
		n.remove(q, s)
	}
}

// acknowledge sends an ACK. If the peer is not waiting for it, it takes effect at once without an event. The send
// buffer then drains about 0.3 ms early, which is unobservable and halves the number of events.
func (n *Network) acknowledge(q *queue.Queue, s *socket) {
	peer := n.sockets[s.peer]
	if peer == nil || peer.peer != s.id {
		return
	}
	l := n.link(s.host, s.remoteHost)
	if peer.blocked || peer.recovering || peer.end > peer.edge || l.clogged {
		n.sendAck(q, s)
		return
	}
	p := s.packetFrom(ack, q.Now())
	if f := l.fate(&p); f != arrives {
		n.drop(q, f, &p)
		return
	}
	l.counters.Delivered++
	s.advertised = s.window()
	n.acknowledged(q, peer, s.received, s.advertised)
}

// sendAck acknowledges with a packet.
func (n *Network) sendAck(q *queue.Queue, s *socket) {
	s.advertised = s.window()
	p := s.packetFrom(ack, q.Now())
	p.acknowledged, p.edge = s.received, s.advertised
	n.sendFrom(q, s, p)
}

// reset handles a RST.
func (n *Network) reset(q *queue.Queue, s *socket) {
	switch {
	case s.state == accepting:
		n.remove(q, s)
		return
	case s.state == connecting:
		n.noteSocket(q.Now(), NoteRefused, s)
		n.die(q, s, ECONNREFUSED)
		return
	case s.finished && s.finishing: // both sides had sent their FIN
		n.die(q, s, OK)
		return
	}
	n.noteSocket(q.Now(), NoteReset, s)
	if s.finished {
		n.die(q, s, EPIPE) // as Linux answers in CLOSE_WAIT
	} else {
		n.die(q, s, ECONNRESET)
	}
}

// fail abandons a connection or a connection attempt.
func (n *Network) fail(q *queue.Queue, s *socket, err Errno) {
	if err == ETIMEDOUT && n.arpExpired(q.Now(), n.link(s.host, s.remoteHost), s) {
		err = EHOSTUNREACH // a soft error, which Linux reports only at the timeout
	}
	n.noteSocket(q.Now(), NoteTimedOut, s)
	n.die(q, s, err)
}

// die ends a connection with an error for its program. What has been received can still be read.
func (n *Network) die(q *queue.Queue, s *socket, err Errno) {
	s.state, s.err = dead, err
	s.timing, s.watching, s.blocked = false, false, false
	s.chunks = nil
	if s.orphan {
		n.remove(q, s)
		return
	}
	n.wake(s)
}
