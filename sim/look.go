package sim

import (
	"net/netip"
	"slices"

	"muster/sim/network"
)

// Direction is a directed link between two machines.
type Direction struct{ From, To *Machine }

// Cuts returns the directions that are cut or rejected, oldest first.
func (w *World) Cuts() []Direction { return w.ways(w.cuts) }

// Clogs returns the clogged directions.
func (w *World) Clogs() []Direction { return w.ways(w.clogs) }

func (w *World) ways(of []way) []Direction {
	var found []Direction
	for _, c := range of {
		found = append(found, Direction{w.machineOf(c.from), w.machineOf(c.to)})
	}
	return found
}

// Connection is a connection between two machines, or an attempt at one.
type Connection struct {
	Machine       *Machine // the dialer
	Peer          *Machine // nil if no machine has the address
	Local, Remote netip.AddrPort
	Open          bool
	// Unacknowledged is what Machine has sent and Peer has not acknowledged, in bytes.
	Unacknowledged uint64
}

// Connections returns the connections of running programs, oldest first.
func (w *World) Connections() []Connection {
	var found []Connection
	for _, c := range w.network.Connections() {
		each := Connection{
			Machine: w.machineOf(c.Host), Local: c.Local, Remote: c.Remote, Open: c.Open,
			Unacknowledged: c.Unacknowledged,
		}
		if c.Peer != 0 {
			each.Peer = w.machineOf(c.Peer)
		}
		found = append(found, each)
	}
	return found
}

// Listens reports whether the machine's program accepts TCP connections at a port.
func (m *Machine) Listens(port int) bool {
	return slices.ContainsFunc(m.listeners(), func(address netip.AddrPort) bool { return int(address.Port()) == port })
}

// listeners returns the addresses at which the machine's program accepts TCP connections.
func (m *Machine) listeners() (addresses []netip.AddrPort) {
	if m.process == nil {
		return nil
	}
	sockets, _ := m.process.Descriptors()
	for _, id := range sockets {
		if n := m.world.network; n.Status(id).State == network.Listening {
			addresses = append(addresses, n.LocalAddr(id))
		}
	}
	return addresses
}
