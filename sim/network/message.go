package network

import (
	"maps"
	"net/netip"
	"slices"
	"time"

	"muster/sim/queue"
)

// This file has the faults of single messages. A message is what one call sends. The caller numbers the faults.

// Route is the way that a socket's next message takes to another machine.
type Route struct {
	// ServerPort is the port at which the conversation was opened, or 0 if both ends of a datagram are ephemeral.
	// IsFromServer is true if it is the sender's.
	ServerPort   uint16
	IsFromServer bool

	conversation
	link direction
}

// conversation is a socket and the address that it sends to.
type conversation struct {
	socket Socket
	peer   netip.AddrPort
}

// fullBuffer is the usual size of a program's buffer for writing.
const fullBuffer = 4096

// Route returns the route of a socket to its peer, or of a UDP socket to a valid address. It reports false if no other
// machine is there, and if the next bytes follow a full buffer that is still in flight, and so begin no message.
func (n *Network) Route(id Socket, to netip.AddrPort) (Route, bool) {
	s := n.get(id)
	if s == nil || (s.state != open && s.state != udp) {
		return Route{}, false
	}
	if len(s.chunks) > 0 && len(s.chunks[len(s.chunks)-1]) >= fullBuffer {
		return Route{}, false
	}
	if s.state == open || !to.IsValid() {
		to = s.remote
	}
	peer, isKnown := n.hostAt(s.host, to.Addr())
	route := Route{to.Port(), s.isAccepted, conversation{id, to}, direction{s.host, peer}}
	if s.state == udp && to.Port() >= firstEphemeral {
		route.ServerPort = 0
		route.IsFromServer = 0 < s.local.Port() && s.local.Port() < firstEphemeral
	}
	if route.IsFromServer {
		route.ServerPort = s.local.Port()
	}
	return route, isKnown && peer != s.host
}

// MessageHits is what a fault of messages has done.
type MessageHits struct {
	// Count counts the messages that were held, or the answers that were lost.
	Count int
	// Links holds each sender and receiver of these messages once. It is shared with clones.
	Links [][2]Host
	// Until is when the last held message is released.
	Until time.Duration
}

// MessageHits returns what a fault has done so far.
func (n *Network) MessageHits(fault int) MessageHits { return n.messageHits[fault] }

func (n *Network) countHit(fault int, link direction, until int64) {
	hits := n.messageHits[fault]
	hits.Count++
	hits.Until = max(hits.Until, time.Duration(until))
	if ends := [2]Host{link.from, link.to}; !slices.Contains(hits.Links, ends) {
		hits.Links = append(slices.Clip(hits.Links), ends)
	}
	n.messageHits[fault] = hits
}

// Hold makes the next message on a route arrive after a delay, whatever its sender does meanwhile. All that follows it
// on a connection waits behind it, including a FIN or a RST. Later datagrams overtake it.
func (n *Network) Hold(q *queue.Queue, fault int, route Route, delay time.Duration) {
	s := n.sockets[route.socket]
	s.arrival = max(s.arrival, q.Now()+n.ahead+int64(delay))
	n.countHit(fault, route.link, s.arrival)
}

// doomedAnswer is an answer that will be lost.
type doomedAnswer struct {
	fault int
	// after is how many bytes of a connection the peer has received when it answers.
	after uint64
}

// LoseAnswer loses the answer to the message that was just sent on a route. That is the next datagram from the peer, or
// the first bytes that it sends once it has the message. The sender's connection is reset instead, and the peer learns
// that when it retransmits.
func (n *Network) LoseAnswer(fault int, route Route) {
	if _, isDoomed := n.doomed[route.conversation]; !isDoomed {
		n.doomed[route.conversation] = doomedAnswer{fault, n.sockets[route.socket].end}
	}
}

// SpareAnswers cancels the losses that a fault has ordered, and that have not occurred.
func (n *Network) SpareAnswers(fault int) {
	maps.DeleteFunc(n.doomed, func(_ conversation, answer doomedAnswer) bool { return answer.fault == fault })
}

// losesAnswer reports whether a packet for s is a doomed answer, and then records its loss.
func (n *Network) losesAnswer(q *queue.Queue, s *socket, p *packet) bool {
	if len(n.doomed) == 0 {
		return false
	}
	key := conversation{s.id, p.sourceAddress}
	answer, isDoomed := n.doomed[key]
	if !isDoomed || p.acknowledged < answer.after {
		return false
	}
	delete(n.doomed, key)
	n.countHit(answer.fault, direction{p.to, p.from}, 0)
	n.drop(q, vanishes, p)
	return true
}
