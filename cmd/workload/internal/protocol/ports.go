package protocol

import (
	"net"
	"sync"
	"time"
)

// pushesLinger is how long nodes may still push to a port after its last query: a lease and a resend.
const pushesLinger = 45 * time.Second

// PushPorts opens the sockets for UDP pushes. It avoids recently closed ports, because a push does not name its
// namespace, so a late one would be mistaken for a push to the new subscription. The zero value is ready for use.
type PushPorts struct {
	mu     sync.Mutex
	closed map[int]time.Time
}

func (p *PushPorts) open() (net.PacketConn, error) {
	socket, err := net.ListenPacket("udp4", ":0")
	if err != nil {
		return nil, err
	}
	port := socket.LocalAddr().(*net.UDPAddr).Port
	p.mu.Lock()
	closed, used := p.closed[port]
	p.mu.Unlock()
	if used && time.Since(closed) < pushesLinger {
		defer socket.Close() // until then it keeps the system from offering the port again
		return p.open()
	}
	return pushSocket{socket, p, port}, nil
}

// pushSocket records when it is closed.
type pushSocket struct {
	net.PacketConn
	ports *PushPorts
	port  int
}

func (s pushSocket) Close() error {
	s.ports.mu.Lock()
	defer s.ports.mu.Unlock()
	if s.ports.closed == nil {
		s.ports.closed = map[int]time.Time{}
	}
	s.ports.closed[s.port] = time.Now()
	return s.PacketConn.Close()
}
