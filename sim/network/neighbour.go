package network

import (
	"net/netip"
	"slices"
	"time"

	"muster/sim/queue"
)

// ARP matters only for a machine that lost its power or its address. The others use their cached entry for a while, and
// then send requests that go unanswered. The times are Linux's net.ipv4.neigh.default settings.
const (
	unreachableAfter = int64(3 * time.Second)  // three requests (mcast_solicit), a second apart (retrans_time_ms)
	neighbourTrusted = int64(30 * time.Second) // since it was last heard, on average: base_reachable_time_ms
	neighbourDoubted = int64(8 * time.Second)  // from the next send: delay_first_probe_time, ucast_solicit
)

// isUp reports whether a machine is powered and still has the address.
func (n *Network) isUp(h Host, address netip.Addr) bool {
	owner := n.hosts[h]
	return owner != nil && !owner.down && !slices.Contains(owner.former, address)
}

// arpExpired reports whether the socket's peer is gone and no ARP entry for it remains.
func (n *Network) arpExpired(now int64, l *link, s *socket) bool {
	if n.isUp(s.remoteHost, s.remote.Addr()) {
		return false
	}
	gone := n.hosts[s.remoteHost].since
	if l.counters.Delivered == 0 || n.hosts[s.host].since > gone {
		return true // there never was an entry
	}
	if now < gone+neighbourTrusted {
		return false
	}
	if l.doubted < gone {
		l.doubted = now
	}
	return now >= l.doubted+neighbourDoubted
}

// unheard handles a packet to a machine that is gone.
func (n *Network) unheard(q *queue.Queue, l *link, p *packet) {
	l.counters.Unheard++
	n.notePacket(q.Now(), NoteUnheard, p)
	n.lose(q, p)
	if s := n.sockets[p.source]; s != nil && s.state != udp && n.arpExpired(q.Now(), l, s) && s.state == connecting {
		n.startARP(q, s)
	}
}

// startARP schedules the ARP timeout of a connecting socket. Open connections keep retransmitting instead.
func (n *Network) startARP(q *queue.Queue, s *socket) {
	q.Push(unreachableAfter, queue.Event{Kind: KindUnreachable, Host: int32(s.host), ID: int32(s.id)})
}

// arpTimeout fails a connection attempt, unless the machine is up again and the next SYN will reach it.
func (n *Network) arpTimeout(q *queue.Queue, s *socket) {
	if s.state == connecting && !n.isUp(s.remoteHost, s.remote.Addr()) {
		n.fail(q, s, EHOSTUNREACH)
	}
}
