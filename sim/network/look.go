package network

import "net/netip"

// Connection describes one end of a TCP connection.
type Connection struct {
	Host   Host
	Local  netip.AddrPort
	Remote netip.AddrPort
	Peer   Host // 0 if no machine has the remote address
	// Open is false during the handshake.
	Open bool
	// Unacknowledged counts the bytes in the send buffer.
	Unacknowledged uint64
}

// Connections returns the connections of running programs from the dialer's side, oldest first.
func (n *Network) Connections() []Connection {
	var found []Connection
	for _, s := range n.inOrder() {
		if s.orphan || s.state != connecting && s.state != open {
			continue
		}
		if peer := n.sockets[s.peer]; s.state == open && peer != nil && peer.id < s.id {
			continue // the peer dialed
		}
		found = append(found, Connection{
			Host: s.host, Local: s.local, Remote: s.remote, Peer: s.remoteHost, Open: s.state == open,
			Unacknowledged: s.end - min(s.end, s.unacknowledged),
		})
	}
	return found
}
