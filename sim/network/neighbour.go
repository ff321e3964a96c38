package network

import (
	"net/netip"
	"slices"
	"time"

	"muster/sim/queue"
)

// A machine finds the others of its subnet, which is all of them, by ARP. While they live that is of no account. Of one
// that has lost its power or its address, the others still know where it was for a while; then they ask for it, and
// nobody answers. Linux's settings are those below neigh/default.
const (
	unreachableAfter = int64(3 * time.Second)  // three requests (mcast_solicit), a second apart (retrans_time_ms)
	neighbourTrusted = int64(30 * time.Second) // since it was last heard, on average: base_reachable_time_ms
	neighbourDoubted = int64(8 * time.Second)  // since it was then sent something: delay_first_probe_time, ucast_solicit
)

// there reports whether a machine has power, and an address.
func (n *Network) there(h Host, address netip.Addr) bool {
	owner := n.hosts[h]
	return owner != nil && !owner.down && !slices.Contains(owner.former, address)
}

// forgotten reports whether the machine of a socket does not know any more where the other one is, since that is not
// there.
func (n *Network) forgotten(now int64, l *link, s *socket) bool {
	if n.there(s.remoteHost, s.remote.Addr()) {
		return false
	}
	gone := n.hosts[s.remoteHost].since
	if l.counters.Delivered == 0 || n.hosts[s.host].since > gone {
		return true // it never knew
	}
	if now < gone+neighbourTrusted {
		return false
	}
	if l.doubted < gone {
		l.doubted = now
	}
	return now >= l.doubted+neighbourDoubted
}

// unheard does what follows from a packet that was sent to a machine that is not there.
func (n *Network) unheard(q *queue.Queue, l *link, p *packet) {
	l.counters.Unheard++
	n.notePacket(q.Now(), NoteUnheard, p)
	n.lose(q, p)
	if s := n.sockets[p.source]; s != nil && s.state != udp && n.forgotten(q.Now(), l, s) && s.state == connecting {
		n.ask(q, s)
	}
}

// ask tells a socket that connects, after some seconds, that nobody has the address. Other connections go on trying, as
// after any loss.
func (n *Network) ask(q *queue.Queue, s *socket) {
	q.Push(unreachableAfter, queue.Event{Kind: KindUnreachable, Host: int32(s.host), ID: int32(s.id)})
}

// unanswered ends the attempt of a socket to connect, unless the machine is there by now: then the next SYN reaches it.
func (n *Network) unanswered(q *queue.Queue, s *socket) {
	if s.state == connecting && !n.there(s.remoteHost, s.remote.Addr()) {
		n.fail(q, s, EHOSTUNREACH)
	}
}
