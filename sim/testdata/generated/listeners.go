//go:build linux

package main

import "golang.org/x/sys/unix"

// listeners makes random calls on a TCP listener, with connections that wait in its queue.
func listeners(p *part) {
	listener, address := boundSocket(p, unix.SOCK_STREAM)
	p.must(unix.Listen(listener, 100))
	var waiting []*tcpEnd
	for range 3 + p.IntN(12) {
		switch p.IntN(8) {
		case 0, 1, 2:
			waiting = append(waiting, enqueue(p, listener, address, len(waiting)))
		case 3, 4:
			fd, _, err := unix.Accept4(listener, unix.SOCK_NONBLOCK)
			if p.record("accept", err); err == nil {
				server := &tcpEnd{named: named{"server", fd}, peer: waiting[0]}
				waiting = waiting[1:]
				server.catchUp(p)
				inspect(p, server.name, fd)
				receive(p, server.name, fd, 0)
				receive(p, server.name, fd, 0)
			}
		case 5:
			if len(waiting) == 0 {
				useUnconnected(p, "listener", listener)
			}
		case 6:
			p.record("listen again", unix.Listen(listener, 100), "connect", unix.Connect(listener, address))
		case 7:
			fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_NONBLOCK, 0)
			p.must(err)
			reuse := p.IntN(2)
			p.must(unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_REUSEADDR, reuse))
			p.record("bind its port", reuse, unix.Bind(fd, address), "shutdown", unix.Shutdown(fd, p.IntN(3)))
			useUnconnected(p, "unbound", fd)
		}
	}
	if p.oneIn(2) {
		p.record("close", unix.Close(listener))
	} else {
		p.record("shutdown", unix.Shutdown(listener, pick(p, unix.SHUT_RD, unix.SHUT_RDWR)))
		useUnconnected(p, "former listener", listener)
	}
	for _, client := range waiting {
		if !client.gone {
			await(func() bool { return tcpState(p, client.fd) == closed })
			useUnconnected(p, client.name, client.fd)
		}
	}
}

// enqueue connects a client, which may send, finish or close before it is accepted.
func enqueue(p *part, listener int, address unix.Sockaddr, queued int) *tcpEnd {
	fd, _ := boundSocket(p, unix.SOCK_STREAM)
	client := &tcpEnd{named: named{"client", fd}}
	p.record("connect", unix.Connect(fd, address))
	awaitEvents(p, fd, unix.POLLOUT)
	await(func() bool { return int(tcpInfo(p, listener).Unacked) > queued }) // the length of its queue
	for range p.IntN(3) {
		p.record("connect again", unix.Connect(fd, address))
	}
	if p.oneIn(4) {
		p.record("listen", unix.Listen(fd, 1), "bind", unix.Bind(fd, address))
	}
	var err error
	client.sent, err = unix.Write(fd, p.text(8))
	p.must(err)
	switch p.IntN(5) {
	case 0:
		client.finished = true
		p.must(unix.Shutdown(fd, unix.SHUT_WR))
	case 1:
		client.gone, client.finished = true, true
		p.must(unix.Close(fd))
	}
	p.record("sent", client.sent, "finished", client.finished, "closed", client.gone)
	return client
}

// catchUp waits for what the peer has sent before e was accepted.
func (e *tcpEnd) catchUp(p *part) {
	await(func() bool { return e.unread(p) == e.peer.sent && e.settled(p) })
}
