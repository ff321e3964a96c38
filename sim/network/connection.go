package network

import (
	"slices"
	"time"

	"muster/sim/queue"
)

// Linux's times and counts.
const (
	firstSyn       = int64(time.Second)            // TCP_TIMEOUT_INIT
	firstRetry     = int64(200 * time.Millisecond) // TCP_RTO_MIN, which Linux adds to the round-trip time
	longestRetry   = int64(120 * time.Second)      // TCP_RTO_MAX
	linearSyns     = 4                             // net.ipv4.tcp_syn_linear_timeouts: retries without backoff
	synRetries     = linearSyns + 6                // and net.ipv4.tcp_syn_retries: 131 s in all
	synAckRetries  = 5                             // net.ipv4.tcp_synack_retries: 63 s
	retries        = 15                            // net.ipv4.tcp_retries2: 924 s
	orphanRetries  = 8                             // net.ipv4.tcp_orphan_retries: 102 s
	finTimeout     = int64(60 * time.Second)       // net.ipv4.tcp_fin_timeout
	longestSilence = int64(924 * time.Second)      // as retries, for a side that waits for a window
)

// KeepAlive configures TCP keep-alive. Probing starts after Idle and repeats every Interval. After Probes unanswered
// probes the connection fails with ETIMEDOUT. An Idle of 0 turns it off.
type KeepAlive struct {
	Idle, Interval time.Duration
	Probes         int
}

// DefaultKeepAlive is Go's default (net.KeepAliveConfig). The connections of Connect and ListenTCP
// start with it.
var DefaultKeepAlive = KeepAlive{Idle: 15 * time.Second, Interval: 15 * time.Second, Probes: 9}

// SetKeepAlive sets a connection's keep-alive. Errors: EBADF, ENOTCONN, EINVAL.
func (n *Network) SetKeepAlive(q *queue.Queue, id Socket, k KeepAlive) Errno {
	s := n.get(id)
	switch {
	case s == nil:
		return EBADF
	case s.state == listening || s.state == udp:
		return ENOTCONN
	case k.Idle < 0 || k.Idle > 0 && (k.Interval <= 0 || k.Probes < 1):
		return EINVAL
	}
	s.keep = k
	s.watching = false
	n.watch(q, s)
	return OK
}

// sendSyn sends a packet of kind syn or synAck.
func (n *Network) sendSyn(q *queue.Queue, s *socket, kind packetKind) {
	s.sent = q.Now()
	s.advertised = s.window()
	p := s.packetFrom(kind, q.Now())
	p.edge = s.advertised
	n.sendFrom(q, s, p)
}

// arriveSyn handles a request for a connection.
func (n *Network) arriveSyn(q *queue.Queue, p *packet) {
	l := n.receiver(p, listening)
	if l == nil {
		n.refuse(q, p)
		return
	}
	if client := n.sockets[p.source]; client != nil && client.state != connecting {
		return // a delayed duplicate; an earlier SYN has opened the connection
	}
	for _, child := range l.half {
		if n.sockets[child].peer == p.source {
			n.sendSyn(q, n.sockets[child], synAck) // the answer was lost
			return
		}
	}
	if l.full() {
		n.notePacket(q.Now(), NoteDiscarded, p)
		n.lose(q, p)
		return
	}
	s := n.create(p.to, accepting)
	s.local, s.remote = p.destinationAddress, p.sourceAddress
	s.remoteHost, s.peer = p.from, p.source
	s.listener, s.edge = l.id, p.edge
	s.isAccepted = true
	s.keep, s.options, s.abrupt = l.keep, l.options, l.abrupt
	s.sendLimit, s.receiveLimit = l.sendLimit, l.receiveLimit
	l.half = append(l.half, s.id)
	n.sendSyn(q, s, synAck)
}

// full reports whether a listener's accept queue is full.
func (s *socket) full() bool { return len(s.whole) > s.backlog }

// connected opens the connection of a client.
func (n *Network) connected(q *queue.Queue, s *socket, p *packet) {
	s.state, s.peer, s.edge = open, p.source, p.edge
	s.roundTrip = q.Now() - s.sent
	s.timing, s.blocked, s.retries = false, false, 0
	n.noteSocket(q.Now(), NoteEstablished, s)
	n.wake(s)
	n.watch(q, s)
}

// accepted completes the server's handshake on the third or a later packet, and reports whether it did. If the accept
// queue is full, the packet is dropped, as in Linux (tcp_abort_on_overflow = 0). Both sides then retransmit until there
// is room or the server gives up.
func (n *Network) accepted(q *queue.Queue, s *socket, p *packet) bool {
	if p.kind == opened && s.deferred(s.retries) {
		n.arm(q, s, s.sent) // the answer to a later SYN-ACK completes it
		return false
	}
	if l := n.sockets[s.listener]; l != nil && l.full() {
		n.notePacket(q.Now(), NoteDiscarded, p)
		n.lose(q, p)
		n.arm(q, s, s.sent)
		return false
	}
	s.state = open
	if !s.timing { // no retransmission, so the RTT sample is valid
		s.roundTrip = q.Now() - s.sent
	}
	s.timing, s.retries = false, 0
	if l := n.sockets[s.listener]; l != nil {
		l.half = slices.DeleteFunc(l.half, func(id Socket) bool { return id == s.id })
		l.whole = append(l.whole, s.id)
		n.wake(l)
	}
	n.watch(q, s)
	return true
}

// deferred reports whether Options.DeferAccept still holds a connection back after a number of repeated SYN-ACKs.
func (s *socket) deferred(retries int) bool {
	var waited int64
	for i := range retries {
		waited += min(firstSyn<<min(i, 20), longestRetry)
	}
	return waited < int64(s.options.DeferAccept)
}

// transmit sends as much queued data as the peer's window allows.
func (n *Network) transmit(q *queue.Queue, s *socket) {
	for !s.recovering || s.next == s.unacknowledged {
		switch {
		case s.next < s.end && s.next < s.edge:
			chunk := s.chunks[s.cursor][s.next-s.cursorBase:]
			chunk = chunk[:min(uint64(len(chunk)), s.edge-s.next)]
			p := s.packetFrom(data, q.Now())
			p.sequence, p.data = s.next, chunk
			p.acknowledged = s.received
			s.advance(s.next + uint64(len(chunk)))
			n.sendFrom(q, s, p)
		case s.next == s.end && s.finishing:
			p := s.packetFrom(fin, q.Now())
			p.sequence = s.next
			s.next++
			n.sendFrom(q, s, p)
		default:
			if s.next == s.unacknowledged && s.next < s.end {
				n.arm(q, s, q.Now()) // the persist timer, in case the window update is lost
			}
			return
		}
	}
}

// advance moves next forward and keeps cursor at the chunk that holds it.
func (s *socket) advance(next uint64) {
	s.next = next
	for s.cursor < len(s.chunks) && s.next >= s.cursorBase+uint64(len(s.chunks[s.cursor])) {
		s.cursorBase += uint64(len(s.chunks[s.cursor]))
		s.cursor++
	}
}

// release frees the acknowledged chunks.
func (s *socket) release() {
	for len(s.chunks) > 0 && s.base+uint64(len(s.chunks[0])) <= s.unacknowledged {
		s.base += uint64(len(s.chunks[0]))
		s.chunks[0] = nil
		if len(s.chunks) == 1 {
			s.chunks = s.chunks[:0] // the next Send reuses its memory
		} else {
			s.chunks = s.chunks[1:]
		}
		s.cursor--
	}
	if s.cursor < 0 {
		s.cursor, s.cursorBase = 0, s.base
	}
	s.advance(max(s.next, s.unacknowledged))
}

// acknowledged handles an ACK and its window edge.
func (n *Network) acknowledged(q *queue.Queue, s *socket, received, edge uint64) {
	s.heard, s.probes = q.Now(), 0
	if s.state != open {
		return
	}
	news := edge > s.edge
	s.edge = max(s.edge, edge)
	if received > s.unacknowledged {
		news = true
		s.unacknowledged = received
		s.release()
		s.progress, s.retries, s.recovering = q.Now(), 0, false
	}
	if news && s.next == s.unacknowledged { // nothing is in flight, so stop the timer
		s.timing, s.retries = false, 0
	}
	n.transmit(q, s)
	if s.blocked && s.writable() {
		s.blocked = false
		n.wake(s)
	}
	if s.orphan {
		n.retire(q, s)
	}
}

// retire removes a closed connection that has nothing left to do. It waits for the peer's FIN only for finTimeout.
func (n *Network) retire(q *queue.Queue, s *socket) {
	switch {
	case s.over():
		n.remove(q, s)
	case s.done() && !s.expiring:
		s.expiring = true
		q.Push(finTimeout, queue.Event{Kind: kindFinTimeout, Host: int32(s.host), ID: int32(s.id)})
	}
}

// rto returns the current retransmission timeout, in nanoseconds.
func (s *socket) rto() int64 {
	switch s.state {
	case connecting:
		return min(firstSyn<<max(s.retries-linearSyns, 0), longestRetry)
	case accepting:
		return min(firstSyn<<min(s.retries, 20), longestRetry)
	}
	return min((firstRetry+s.roundTrip)<<min(s.retries, 20), longestRetry)
}

// arm starts the retransmission timer for a packet sent at since, unless it is running.
func (n *Network) arm(q *queue.Queue, s *socket, since int64) {
	if s == nil || s.timing || s.state == dead {
		return
	}
	s.timing = true
	s.timer++
	due := since + s.rto()
	if end, limited := s.userDeadline(); limited {
		due = min(due, max(end, q.Now()))
	}
	q.Push(due-q.Now(), queue.Event{Kind: KindTimer, Host: int32(s.host), ID: int32(s.id), Arg: s.timer})
}

// userDeadline returns when Options.UserTimeout ends the connection, if it is running. As in Linux, it runs from the
// first SYN, retransmission or window probe.
func (s *socket) userDeadline() (at int64, running bool) {
	running = s.options.UserTimeout > 0 && (s.state == connecting || s.state == open && s.retries > 0)
	return s.stalled + int64(s.options.UserTimeout), running
}

// timeout handles the retransmission timer: it retransmits or gives up.
func (n *Network) timeout(q *queue.Queue, s *socket) {
	now := q.Now()
	if s.state == open && s.retries == 0 {
		s.stalled = now
	}
	end, limited := s.userDeadline()
	switch {
	case limited && now >= end && (s.state == connecting || s.unacknowledged < max(s.next, s.end)):
		n.fail(q, s, ETIMEDOUT)
	case s.state == connecting:
		if s.retries++; s.retries > synRetries {
			n.fail(q, s, ETIMEDOUT)
			return
		}
		n.sendSyn(q, s, syn)
	case s.state == accepting:
		if s.retries++; s.retries > synAckRetries && !s.deferred(s.retries-1) {
			n.remove(q, s)
			return
		}
		n.sendSyn(q, s, synAck)
	case s.next > s.unacknowledged:
		if s.retries == 0 && s.progress+s.rto() > now {
			n.arm(q, s, s.progress) // something else has been acknowledged since
			return
		}
		limit := retries
		if s.orphan {
			limit = orphanRetries
		}
		if s.retries++; s.retries > limit && !limited {
			n.fail(q, s, ETIMEDOUT)
			return
		}
		s.recovering = true
		s.next, s.cursor, s.cursorBase = s.unacknowledged, 0, s.base
		if n.wanted.Has(NoteRetransmit) {
			n.noteSocket(now, NoteRetransmit, s)
		}
		n.transmit(q, s)
	case s.next < s.end: // the window is closed
		if s.retries++; s.retries > retries && now-s.heard > longestSilence {
			n.fail(q, s, ETIMEDOUT)
			return
		}
		n.sendFrom(q, s, s.packetFrom(probe, now))
		n.arm(q, s, now)
	}
}

// sound reports whether the peer socket exists and both links are free of faults.
func (n *Network) sound(s *socket) bool {
	peer := n.sockets[s.peer]
	if s.host == s.remoteHost {
		return peer != nil || s.over()
	}
	return peer != nil && peer.peer == s.id && peer.state != dead &&
		n.link(s.host, s.remoteHost).sound() && n.link(s.remoteHost, s.host).sound()
}

// watch starts the keep-alive timer, unless it is running. A sound connection would answer every probe, so it gets no
// timer. Its skipped probes are accounted for when it stops being sound.
func (n *Network) watch(q *queue.Queue, s *socket) {
	if s.watching || s.orphan || s.state != open || s.keep.Idle == 0 || n.sound(s) {
		return
	}
	idle := int64(s.keep.Idle)
	s.heard += (q.Now() - s.heard) / idle * idle
	n.watchAfter(q, s, s.heard+idle-q.Now())
}

func (n *Network) watchAfter(q *queue.Queue, s *socket, delay int64) {
	s.watching = true
	s.watch++
	q.Push(delay, queue.Event{Kind: KindKeepAlive, Host: int32(s.host), ID: int32(s.id), Arg: s.watch})
}

// keepAlive probes an idle connection, or gives it up.
func (n *Network) keepAlive(q *queue.Queue, s *socket) {
	now, idle := q.Now(), int64(s.keep.Idle)
	switch {
	case s.state != open || s.orphan:
	case s.next > s.unacknowledged || s.next < s.end: // the retransmission timer applies instead
		n.watchAfter(q, s, idle)
	case s.probes == 0 && now-s.heard < idle:
		if !n.sound(s) {
			n.watchAfter(q, s, s.heard+idle-now)
		}
	case s.options.UserTimeout == 0 && s.probes >= s.keep.Probes,
		s.options.UserTimeout > 0 && s.probes > 0 && now-s.heard >= int64(s.options.UserTimeout):
		n.sendFrom(q, s, s.packetFrom(reset, now))
		n.fail(q, s, ETIMEDOUT)
	default:
		s.probes++
		n.sendFrom(q, s, s.packetFrom(probe, now))
		n.watchAfter(q, s, int64(s.keep.Interval))
	}
}
