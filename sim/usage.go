package sim

// Usage is what a program holds. Measuring it needs no help from the program, and does not affect it.
type Usage struct {
	// Goroutines includes the few of Go's runtime.
	Goroutines int
	// Files counts open files and directories, and all else that is not a TCP or UDP socket, such as pipes.
	Files   int
	Sockets []OpenSocket
}

// OpenSocket is a socket that a program has not closed.
type OpenSocket struct {
	// Peer is the machine that it is or was connected to; nil for a listener or a UDP socket.
	Peer *Machine
	// Connecting is true during the handshake, and Linked while both ends of the connection are open.
	Connecting, Linked bool
}

// Usage returns what the machine's program holds; nothing if none runs. Call it between calls of Run.
func (m *Machine) Usage() Usage {
	if m.process == nil {
		return Usage{}
	}
	sockets, files := m.process.Descriptors()
	usage := Usage{Goroutines: m.process.Goroutines(), Files: files}
	for _, id := range sockets {
		host, linked := m.world.network.Remote(id)
		socket := OpenSocket{Connecting: m.world.network.Connecting(id), Linked: linked}
		if host != 0 {
			socket.Peer = m.world.machineOf(host)
		}
		usage.Sockets = append(usage.Sockets, socket)
	}
	return usage
}

// EndedGoroutines returns how many descriptors of ended goroutines the machine's program holds; 0 if none runs. Go's
// runtime keeps them on the heap for reuse, and never frees them. Call it between calls of Run.
func (m *Machine) EndedGoroutines() int {
	if m.process == nil {
		return 0
	}
	return m.process.EndedGoroutines()
}
