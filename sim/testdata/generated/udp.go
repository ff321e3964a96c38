//go:build linux

package main

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// udpSocket is a socket with what must be true of it.
type udpSocket struct {
	named
	address unix.Sockaddr
	peer    *udpSocket
	holds   bool // a datagram
}

// udpSockets sends datagrams between three sockets. Each holds one at a time, whose arrival can be waited for. None is
// closed, because another program could take its port. A socket that is connected elsewhere refuses in the same way.
func udpSockets(p *part) {
	all := make([]*udpSocket, 3)
	for i := range all {
		fd, address := boundSocket(p, unix.SOCK_DGRAM)
		all[i] = &udpSocket{named: named{fmt.Sprint("s", i), fd}, address: address}
	}
	for range 10 + p.IntN(30) {
		switch s, other := pick(p, all...), pick(p, all...); p.IntN(10) {
		case 0, 1:
			s.send(p, other)
		case 2, 3:
			s.send(p, nil)
		case 4, 5, 6:
			if receive(p, s.name, s.fd, 0, 0, unix.MSG_PEEK, unix.MSG_TRUNC) {
				s.holds = false
			}
		case 7, 8:
			s.peer = other
			p.record(s.name, "connect", other.name, unix.Connect(s.fd, other.address))
		case 9:
			takeError(p, s.name, s.fd)
		}
		for _, s := range all {
			inspect(p, s.name, s.fd)
		}
	}
}

// send sends to a socket, or to the peer if that is nil.
func (s *udpSocket) send(p *part, to *udpSocket) {
	text := p.text(8)
	if p.oneIn(10) {
		text = pattern()[:pick(p, 65507, 65508, 70000)]
	}
	var address unix.Sockaddr
	if to != nil {
		address = to.address
	} else {
		to = s.peer
	}
	refuses := to != nil && to.peer != nil && to.peer != s
	// A refusal that the sender does not see could not be waited for, and might overtake a later call of connect.
	if to != nil && to.holds || refuses && s.peer != to {
		return
	}
	n, err := unix.SendmsgN(s.fd, text, nil, address, 0)
	p.record(s.name, "send", len(text), "with address:", address != nil, outcome(n, err))
	switch {
	case err != nil:
	case refuses:
		awaitEvents(p, s.fd, 0)
	default:
		await(func() bool { return poll(p, to.fd, unix.POLLIN, 0)&unix.POLLIN != 0 })
		to.holds = true
	}
}
