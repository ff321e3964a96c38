//go:build linux

package main

import "golang.org/x/sys/unix"

// The states of TCP_INFO.
const (
	established = 1
	finWait1    = 4
	finWait2    = 5
	closed      = 7
	lastAck     = 9
	closing     = 11
)

// tcpEnd is one end of a connection.
type tcpEnd struct {
	named
	peer     *tcpEnd
	gone     bool // its descriptor is closed
	finished bool // it has sent a FIN or a RST
	sent     int  // bytes, before it was accepted
	abrupt   bool // SO_LINGER is 0
}

// tcpSockets makes random calls on both ends of a connection. After each it waits until the packets have arrived, so
// every result is determined.
func tcpSockets(p *part) {
	for range 1 + p.IntN(3) {
		a, b := connectTCP(p)
		for steps := 4 + p.IntN(16); steps > 0 && !(a.gone && b.gone); steps-- {
			if e := pick(p, a, b); !e.gone {
				e.use(p)
				await(func() bool { return a.settled(p) && b.settled(p) })
			}
			for _, e := range []*tcpEnd{a, b} {
				if !e.gone {
					inspect(p, e.name, e.fd)
				}
			}
		}
	}
}

// boundSocket returns a socket with a port of its own.
func boundSocket(p *part, socketType int) (int, unix.Sockaddr) {
	fd, err := unix.Socket(unix.AF_INET, socketType|unix.SOCK_NONBLOCK, 0)
	p.must(err)
	p.must(unix.Bind(fd, &unix.SockaddrInet4{Addr: loopback}))
	address, err := unix.Getsockname(fd)
	p.must(err)
	return fd, address
}

func connectTCP(p *part) (client, server *tcpEnd) {
	listener, address := boundSocket(p, unix.SOCK_STREAM)
	defer unix.Close(listener)
	dial := func() int {
		fd, _ := boundSocket(p, unix.SOCK_STREAM)
		useUnconnected(p, "new", fd)
		p.record("connect", unix.Connect(fd, address))
		awaitEvents(p, fd, unix.POLLOUT)
		return fd
	}
	if p.oneIn(4) {
		fd := dial()
		await(func() bool { return tcpState(p, fd) == closed })
		useUnconnected(p, "refused", fd)
		p.must(unix.Close(fd))
	}
	p.must(unix.Listen(listener, 1))
	useUnconnected(p, "listener", listener)
	client = &tcpEnd{named: named{"client", dial()}}
	awaitEvents(p, listener, unix.POLLIN)
	fd, _, err := unix.Accept4(listener, unix.SOCK_NONBLOCK)
	p.must(err)
	server = &tcpEnd{named: named{"server", fd}, peer: client}
	client.peer = server
	for _, fd := range []int{client.fd, server.fd} {
		p.must(unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY, 1))
	}
	return client, server
}

// useUnconnected makes calls that need a connection on a socket that has none.
func useUnconnected(p *part, name string, fd int) {
	for range p.IntN(3) {
		switch inspect(p, name, fd); p.IntN(4) {
		case 0:
			p.record(name, "write", outcome(unix.Write(fd, []byte("x"))))
		case 1:
			receive(p, name, fd, 0)
		case 2:
			takeError(p, name, fd)
		case 3:
			_, _, err := unix.Accept(fd)
			p.record(name, "accept", err)
		}
	}
}

func tcpInfo(p *part, fd int) *unix.TCPInfo {
	info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
	p.must(err)
	return info
}

func tcpState(p *part, fd int) uint8 { return tcpInfo(p, fd).State }

func (e *tcpEnd) unread(p *part) int {
	n, err := unread(e.fd)
	p.must(err)
	return n
}

// settled reports whether the peer's FIN has arrived, and the last acknowledgement of a connection that is over.
func (e *tcpEnd) settled(p *part) bool {
	if e.gone {
		return true
	}
	switch tcpState(p, e.fd) {
	case established, finWait1, finWait2:
		return !e.peer.finished
	case lastAck, closing:
		return false
	}
	return true
}

func (e *tcpEnd) use(p *part) {
	switch p.IntN(14) {
	case 0, 1, 2, 3:
		e.write(p)
	case 4, 5, 6, 7:
		receive(p, e.name, e.fd, 0, 0, unix.MSG_PEEK, unix.MSG_WAITALL)
	case 8, 9:
		how := p.IntN(3)
		err := unix.Shutdown(e.fd, how)
		p.record(e.name, "shutdown", how, err)
		e.finished = e.finished || err == nil && how != unix.SHUT_RD
	case 10:
		e.close(p)
	case 11:
		takeError(p, e.name, e.fd)
	case 12:
		_, err := unix.Getpeername(e.fd)
		p.record(e.name, "getpeername", err)
	case 13:
		e.abrupt = true
		err := unix.SetsockoptLinger(e.fd, unix.SOL_SOCKET, unix.SO_LINGER, &unix.Linger{Onoff: 1})
		p.record(e.name, "linger 0", err)
	}
}

// write waits until the bytes have arrived, or were answered with a RST.
func (e *tcpEnd) write(p *part) {
	text, before := p.text(8), 0
	if !e.peer.gone {
		before = e.peer.unread(p)
	}
	n, err := unix.Write(e.fd, text)
	if p.record(e.name, "write", len(text), outcome(n, err)); n > 0 {
		await(func() bool { return tcpState(p, e.fd) == closed || !e.peer.gone && e.peer.unread(p) == before+n })
	}
}

func (e *tcpEnd) close(p *part) {
	resets := tcpState(p, e.fd) != closed && (e.abrupt || e.unread(p) > 0)
	p.record(e.name, "close", unix.Close(e.fd))
	e.gone, e.finished = true, true
	await(func() bool { return !resets || e.peer.gone || tcpState(p, e.peer.fd) == closed })
}
