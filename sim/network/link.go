package network

import (
	"slices"
	"time"

	"muster/sim/queue"
	"muster/sim/random"
)

// Link holds the parameters of one direction between two machines. See Network.Link and Network.SetLink.
type Link struct {
	Latency Latency
	// Loss is the probability that a packet of up to 1448 bytes is lost; a larger one is lost when any of its parts is.
	Loss float64
	// Duplicate is the probability that a datagram arrives twice. TCP would discard a duplicate.
	Duplicate float64
	// Reorder is the probability that a datagram takes up to ten times as long, so that later ones overtake it. The
	// others keep their order.
	Reorder float64
	// Bandwidth is in bytes per second. Excess packets queue. Zero means unlimited.
	Bandwidth int64
}

// Latency is a distribution of one-way delays: Min plus an exponential part, with the average Mean. A few packets get
// another exponential delay, the tail.
type Latency struct {
	Min, Mean time.Duration
	// TailShare is the probability that a packet is in the tail; Tail is how much longer such a packet takes on
	// average.
	TailShare float64
	Tail      time.Duration
}

// LAN is the default link, as between two machines in one data centre. Most packets take 0.2 to 0.6 ms, and one in 200
// takes a few milliseconds longer.
var LAN = Link{
	Latency: Latency{
		Min: 200 * time.Microsecond, Mean: 320 * time.Microsecond, TailShare: 0.005, Tail: 2 * time.Millisecond,
	},
}

// loopback is a machine's link to itself. It has no faults.
var loopback = Link{Latency: Latency{Min: 15 * time.Microsecond, Mean: 25 * time.Microsecond}}

// draw returns a delay and reports whether it is in the tail.
func (l Latency) draw(stream *random.Stream) (delay int64, inTail bool) {
	d := l.Min + stream.Exponential(l.Mean-l.Min)
	if l.TailShare > 0 && stream.Chance(l.TailShare) {
		d += stream.Exponential(l.Tail)
		inTail = true
	}
	return int64(max(d, 0)), inTail
}

// Counters counts a link's packets. Each sent packet is in flight or in exactly one of Delivered, Cut, Lost, Rejected
// and Unheard.
type Counters struct {
	Sent uint64 `json:"sent"`
	// Delivered counts packets that reached a running machine (also duplicates, each of which counts as sent).
	Delivered uint64 `json:"delivered"`
	// Cut counts packets that vanished in a Cut.
	Cut uint64 `json:"cut"`
	// Lost counts packets lost by chance (Link.Loss).
	Lost uint64 `json:"lost"`
	// Rejected counts packets that a Reject answered.
	Rejected uint64 `json:"rejected"`
	// Unheard counts packets to a machine that was down.
	Unheard uint64 `json:"unheard"`

	// The following counts are independent of a packet's final outcome.

	// Clogged counts packets that had to wait in a Clog.
	Clogged uint64 `json:"clogged"`
	// Delayed counts packets that were in the tail of the latency.
	Delayed uint64 `json:"delayed"`
	// Queued counts packets that waited for others before them, where bandwidth is limited.
	Queued uint64 `json:"queued"`
	// Duplicated counts datagrams that were sent a second time by the network.
	Duplicated uint64 `json:"duplicated"`
	// Reordered counts datagrams that were held back so that later ones could overtake them.
	Reordered uint64 `json:"reordered"`
}

type direction struct{ from, to Host }

// link is the state of one direction.
type link struct {
	Link
	stream   random.Stream
	byHand   bool  // it was set by SetLink, and is not touched by SetDefaultLink
	ordered  int64 // the arrival time of the last in-order datagram
	free     int64 // when the last byte of the last packet has left; with a Bandwidth only
	due      int64 // when the last of the delays that it has drawn is over
	cut      bool
	reject   bool
	clogged  bool
	closed   []closedPort // shared with clones
	held     []packet     // what waits in the clog, in order
	doubted  int64        // when the stale ARP entry of a dead receiver was first used
	counters Counters

	bytesSent, bytesDelivered uint64 // of payload
}

// closedPort is a cut of the packets from or to one port; 0 means every port. If udp is set, it affects only datagrams,
// and if dialed is set, only the TCP connections that the link's sender has opened.
type closedPort struct {
	port                 uint16
	rejects, udp, dialed bool
}

// covers reports whether the cut affects a packet.
func (c closedPort) covers(p *packet) bool {
	switch {
	case c.udp && p.kind != datagram, c.dialed && !p.isFromDialer:
		return false
	}
	return c.port == 0 || c.port == p.sourceAddress.Port() || c.port == p.destinationAddress.Port()
}

// blocks reports whether the link cuts or rejects a packet.
func (l *link) blocks(p *packet) (cut, reject bool) {
	cut, reject = l.cut, l.reject
	for _, c := range l.closed {
		if c.covers(p) {
			cut, reject = cut || !c.rejects, reject || c.rejects
		}
	}
	return cut, reject
}

// clone copies l. What packets hold is immutable and stays shared.
func (l link) clone() link {
	l.held = slices.Clone(l.held)
	return l
}

// sound reports whether the link delivers every packet without holding it.
func (l *link) sound() bool {
	return !l.cut && !l.reject && !l.clogged && l.Loss == 0 && len(l.closed) == 0
}

const (
	segmentBytes = 1448 // payload of a TCP segment in an Ethernet frame
	headerBytes  = 66   // Ethernet, IP and TCP headers with time stamps
)

type fate uint8

const (
	arrives fate = iota
	vanishes
	isCut
	isRejected
	waits
)

// fate decides what becomes of a packet, and counts it.
func (l *link) fate(p *packet) fate {
	size := len(p.data)
	l.counters.Sent++
	l.bytesSent += uint64(size)
	switch cut, reject := l.blocks(p); {
	case cut:
		l.counters.Cut++
		return isCut
	case reject:
		l.counters.Rejected++
		return isRejected
	case l.clogged:
		l.counters.Clogged++
		return waits
	}
	if l.Loss > 0 {
		for part := 0; part == 0 || part < size; part += segmentBytes {
			if l.stream.Chance(l.Loss) {
				l.counters.Lost++
				return vanishes
			}
		}
	}
	return arrives
}

// delay draws how long a packet with size bytes of payload takes from now on.
func (l *link) delay(now int64, size int) int64 {
	d, inTail := l.Latency.draw(&l.stream)
	if inTail {
		l.counters.Delayed++
	}
	if l.Bandwidth > 0 {
		segments := max(1, (size+segmentBytes-1)/segmentBytes)
		bytes := int64(size + segments*headerBytes)
		if l.free > now {
			l.counters.Queued++
		}
		l.free = max(l.free, now) + bytes*int64(time.Second)/l.Bandwidth
		d += l.free - now
	}
	l.due = max(l.due, now+d)
	return d
}

func (n *Network) link(from, to Host) *link {
	key := direction{from, to}
	if l := n.links[key]; l != nil {
		return l
	}
	l := &link{Link: n.standard, stream: n.streams.Stream(streamName(from, to))}
	if from == to {
		l.Link = loopback
	}
	n.links[key] = l
	return l
}

// Link returns the parameters of the link from one machine to another.
func (n *Network) Link(from, to Host) Link { return n.link(from, to).Link }

// DelayedUntil returns the time by which all packets sent so far have passed a link's latency and bandwidth.
func (n *Network) DelayedUntil(from, to Host) time.Duration {
	return time.Duration(n.link(from, to).due)
}

// SetLink sets a link's parameters, overriding SetDefaultLink. Packets in flight are unaffected.
func (n *Network) SetLink(q *queue.Queue, from, to Host, l Link) {
	if from == to {
		return
	}
	state := n.link(from, to)
	state.Link, state.byHand = l, true
	n.watchBetween(q, from, to)
}

// UnsetLink returns a link to the default parameters.
func (n *Network) UnsetLink(q *queue.Queue, from, to Host) {
	if from == to {
		return
	}
	state := n.link(from, to)
	state.Link, state.byHand = n.standard, false
	n.watchBetween(q, from, to)
}

// DefaultLink returns what SetDefaultLink has set, or LAN.
func (n *Network) DefaultLink() Link { return n.standard }

// SetDefaultLink sets every link between two different machines, present and future, that SetLink has not set.
func (n *Network) SetDefaultLink(q *queue.Queue, l Link) {
	n.standard = l
	for key, state := range n.links {
		if key.from != key.to && !state.byHand {
			state.Link = l
		}
	}
	for _, s := range n.inOrder() {
		n.watch(q, s)
	}
}

// Counters returns the packet counts from one machine to another.
func (n *Network) Counters(from, to Host) Counters { return n.link(from, to).counters }
