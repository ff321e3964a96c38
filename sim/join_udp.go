package sim

import "net/netip"

// ListenUDP returns an unconnected UDP socket at a port, or at a free one if port is 0.
func (m *Machine) ListenUDP(port uint16) (Socket, error) {
	w := m.world
	s, err := m.opened(w.network.BindUDP(&w.queue, m.host, netip.AddrPortFrom(m.address, port)))
	s.datagrams = true
	return s, err
}

// ReadFrom reads one datagram from a UDP socket, and returns its size and its sender. What does not fit is lost.
func (s Socket) ReadFrom(p []byte) (int, netip.AddrPort, error) {
	w := s.machine.world
	n, from, err := w.network.ReceiveFrom(&w.queue, s.id, p)
	w.settle()
	return min(n, len(p)), from, errorOf(err)
}

// WriteTo sends one datagram from a UDP socket.
func (s Socket) WriteTo(p []byte, to netip.AddrPort) (int, error) {
	w := s.machine.world
	n, err := w.network.SendTo(&w.queue, s.id, p, to)
	w.settle()
	return n, errorOf(err)
}
