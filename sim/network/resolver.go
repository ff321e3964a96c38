package network

import (
	"bytes"
	"net/netip"

	"muster/sim/queue"
)

// ResolverAddress is every machine's DNS resolver, as with systemd-resolved. It is on loopback, so link faults do not
// affect it.
var ResolverAddress = netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 53}), 53)

// ResolverMode selects how a resolver treats queries.
type ResolverMode uint8

// The modes of a resolver.
const (
	ResolverAnswers ResolverMode = iota // it answers normally
	ResolverSilent                      // it never answers
	ResolverFails                       // it answers that it has failed (SERVFAIL)
	ResolverStale                       // it answers from the records as they were when it got this mode
)

// String returns the mode in one word.
func (m ResolverMode) String() string {
	return [...]string{"answers", "silent", "fails", "stale"}[m]
}

// ResolverCounters counts a machine's DNS queries. Asked is the sum of the other fields.
type ResolverCounters struct {
	Asked uint64 `json:"asked"`
	// Answered includes NXDOMAIN.
	Answered uint64 `json:"answered"`
	// Unanswered counts malformed queries and queries dropped by ResolverSilent.
	Unanswered uint64 `json:"unanswered"`
	// Failed counts SERVFAIL answers.
	Failed uint64 `json:"failed"`
	// Stale counts the answers of ResolverStale that differ from the present records.
	Stale uint64 `json:"stale,omitempty"`
}

// SetName replaces a name's addresses; see Names.Set.
func (n *Network) SetName(name string, addresses ...netip.Addr) error {
	return n.names.Set(name, addresses...)
}

// NameAddresses returns a name's addresses.
func (n *Network) NameAddresses(name string) []netip.Addr { return n.names.Addresses(name) }

// SetResolver sets the mode of a machine's resolver.
func (n *Network) SetResolver(h Host, mode ResolverMode) {
	if owner := n.hosts[h]; owner != nil {
		if owner.resolver != mode {
			owner.cached = Names{}
			if mode == ResolverStale {
				owner.cached = n.names.Clone()
			}
		}
		owner.resolver = mode
	}
}

// Resolver returns the mode of a machine's resolver.
func (n *Network) Resolver(h Host) ResolverMode {
	if owner := n.hosts[h]; owner != nil {
		return owner.resolver
	}
	return ResolverAnswers
}

// ResolverCounters returns the counts of a machine's DNS queries.
func (n *Network) ResolverCounters(h Host) ResolverCounters {
	if owner := n.hosts[h]; owner != nil {
		return owner.questions
	}
	return ResolverCounters{}
}

// arriveQuestion passes a datagram to a machine's resolver.
func (n *Network) arriveQuestion(q *queue.Queue, p *packet) {
	owner := n.hosts[p.to]
	owner.questions.Asked++
	if owner.resolver == ResolverSilent {
		owner.questions.Unanswered++
		n.notePacket(q.Now(), NoteDiscarded, p)
		return
	}
	answer, err := n.names.Answer(p.data, owner.resolver == ResolverFails)
	if err != nil { // a malformed query
		owner.questions.Unanswered++
		n.notePacket(q.Now(), NoteDiscarded, p)
		return
	}
	present := answer
	if owner.resolver == ResolverStale {
		answer, _ = owner.cached.Answer(p.data, false) // the query is well-formed
	}
	switch {
	case owner.resolver == ResolverFails:
		owner.questions.Failed++
	case !bytes.Equal(answer, present):
		owner.questions.Stale++
	default:
		owner.questions.Answered++
	}
	n.notePacket(q.Now(), NoteDelivered, p)
	a := p.answer(datagram, q.Now())
	a.data = answer
	n.post(q, a, 0)
}
