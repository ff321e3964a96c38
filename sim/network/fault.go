package network

import (
	"slices"

	"muster/sim/queue"
)

// Cut silently drops packets from one machine to another. Packets in flight still arrive, and the reverse link is
// unaffected. Loopback cannot be cut.
func (n *Network) Cut(q *queue.Queue, from, to Host) {
	if from == to {
		return
	}
	n.link(from, to).cut = true
	n.watchBetween(q, from, to)
}

// Reject rejects packets from one machine to another, like iptables -j REJECT --reject-with tcp-reset. TCP gets a RST,
// and UDP an ICMP error.
func (n *Network) Reject(q *queue.Queue, from, to Host) {
	if from == to {
		return
	}
	n.link(from, to).reject = true
	n.watchBetween(q, from, to)
}

// CutPort is like Cut, or like Reject, for the packets whose source or destination is a port.
func (n *Network) CutPort(q *queue.Queue, from, to Host, port uint16, rejects bool) {
	n.closePort(q, from, to, closedPort{port: port, rejects: rejects})
}

// CutDatagrams is like CutPort, for UDP only. Port 0 means every port.
func (n *Network) CutDatagrams(q *queue.Queue, from, to Host, port uint16, rejects bool) {
	n.closePort(q, from, to, closedPort{port: port, rejects: rejects, udp: true})
}

// CutDialed is like CutPort, for the TCP connections that from opens or has opened, as behind a stateful firewall.
// Those that to opens keep working. Port 0 means every port.
func (n *Network) CutDialed(q *queue.Queue, from, to Host, port uint16, rejects bool) {
	n.closePort(q, from, to, closedPort{port: port, rejects: rejects, dialed: true})
}

func (n *Network) closePort(q *queue.Queue, from, to Host, cut closedPort) {
	if l := n.link(from, to); from != to && !slices.Contains(l.closed, cut) {
		l.closed = append(slices.Clip(l.closed), cut)
		n.watchBetween(q, from, to)
	}
}

// Uncut undoes Reject and all kinds of cut. A connection recovers at its next transmission, which may wait for its
// backoff.
func (n *Network) Uncut(q *queue.Queue, from, to Host) {
	l := n.link(from, to)
	l.cut, l.reject, l.closed = false, false, nil
}

// Clog holds packets from one machine to another until Unclog. Packets in flight still arrive. Senders see this as
// loss, so they retransmit and eventually give up.
func (n *Network) Clog(q *queue.Queue, from, to Host) {
	if from == to {
		return
	}
	n.link(from, to).clogged = true
	n.watchBetween(q, from, to)
}

// Unclog releases the held packets in the order they were sent, even if the link was cut meanwhile.
func (n *Network) Unclog(q *queue.Queue, from, to Host) {
	l := n.link(from, to)
	held := l.held
	l.clogged, l.held = false, nil
	var last int64
	for _, p := range held {
		s := n.sockets[p.source]
		if s == nil || p.kind == datagram {
			last = n.launch(q, l, p, last)
			continue
		}
		last = n.launch(q, l, p, max(last, s.arrival))
		s.arrival = last
	}
}

// Reset resets both ends of every connection between two machines. It returns the number of sockets reset.
func (n *Network) Reset(q *queue.Queue, a, b Host) int {
	count := 0
	for _, s := range n.between(a, b) {
		if n.sockets[s.id] == s && (s.state == connecting || s.state == accepting || s.state == open) {
			n.reset(q, s)
			count++
		}
	}
	return count
}

// HostDown powers a machine off. Its sockets vanish without FIN or RST, and packets to it are lost.
func (n *Network) HostDown(q *queue.Queue, h Host) {
	if owner := n.hosts[h]; owner != nil {
		owner.down, owner.since = true, q.Now()
	}
	for _, s := range n.inOrder() {
		if s.host == h {
			n.remove(q, s)
		}
	}
}

// HostUp powers a machine on. Packets of its former connections get a RST.
func (n *Network) HostUp(q *queue.Queue, h Host) {
	if owner := n.hosts[h]; owner != nil {
		owner.down, owner.since = false, q.Now()
	}
}

// ProcessDied closes all of a machine's sockets, as the kernel does when a process ends.
func (n *Network) ProcessDied(q *queue.Queue, h Host) {
	for _, s := range n.inOrder() {
		if s.host == h && s.listener == 0 {
			n.Close(q, s.id)
		}
	}
}

// between returns the sockets of all connections between two machines.
func (n *Network) between(a, b Host) []*socket {
	var found []*socket
	for _, s := range n.inOrder() {
		if s.state != listening && s.state != udp &&
			(s.host == a && s.remoteHost == b || s.host == b && s.remoteHost == a) {
			found = append(found, s)
		}
	}
	return found
}

// watchBetween starts the keep-alive timers of the connections between two machines.
func (n *Network) watchBetween(q *queue.Queue, a, b Host) {
	for _, s := range n.between(a, b) {
		n.watch(q, s)
	}
}
