package network

import (
	"slices"

	"muster/sim/queue"
)

const (
	// splitShare is the share of the packets that are split.
	splitShare = 0.1
	// joinedBytes is the size from which nothing is added to a packet.
	joinedBytes = 16 << 10
)

// SetResegmenting makes TCP ignore the boundaries of Sends, as a real one may. Some then arrive in two parts, and those
// that follow each other at once usually arrive together.
func (n *Network) SetResegmenting(on bool) { n.resegments = on }

// sendResegmented sends a data packet. Only a link without faults changes its boundaries, so faults hit as many packets
// as they otherwise would.
func (n *Network) sendResegmented(q *queue.Queue, s *socket, p packet) {
	if l := n.link(p.from, p.to); l.sound() && l.Bandwidth == 0 && l.Latency.TailShare <= LAN.Latency.TailShare {
		if len(p.data) > 1 && l.stream.Chance(splitShare) {
			head, size := p, 1+l.stream.Int64N(int64(len(p.data)-1))
			head.data, p.data, p.sequence = p.data[:size], p.data[size:], p.sequence+uint64(size)
			s.arrival = n.post(q, head, s.arrival)
		} else if last := n.justBefore(&p); last != nil && s.arrival > q.Now()+n.ahead {
			last.data = slices.Concat(last.data, p.data) // clones share the old bytes
			l.bytesSent += uint64(len(p.data))
			return
		}
	}
	s.arrival = n.post(q, p, s.arrival)
}

// justBefore returns the last packet that was launched, if p continues it and was sent at the same time.
func (n *Network) justBefore(p *packet) *packet {
	last := &n.packets[n.launched] // the handshake has launched some
	if last.kind == data && last.source == p.source && last.left == p.left &&
		last.sequence+uint64(len(last.data)) == p.sequence && len(last.data) < joinedBytes {
		return last
	}
	return nil
}
